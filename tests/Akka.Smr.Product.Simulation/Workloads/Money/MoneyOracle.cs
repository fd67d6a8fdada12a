using Akka.Smr.Product.Simulation.Oracle;

namespace Akka.Smr.Product.Simulation.Workloads.Money;

/// <summary>
/// Checks that money is neither lost nor made. An account and its wallet together have the account's capital, and each payment has one
/// reward from each subscriber. Every exemption is a limit that the manual states, or a loss that a fork's report has named.
/// </summary>
internal sealed class MoneyOracle(IRun run, IReadOnlyList<Part> parts, BankServices services)
{
    public const string Lost = "money lost";
    public const string Made = "money made";
    public const string Stuck = "money stuck";

    // The clock of a leader may drift by this factor.
    private const double Drift = 1.01;

    // A handler runs before its command is acknowledged, and a command may be retried for one request-timeout after a fork.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(3);

    private readonly IReadOnlyList<Fork> _forks = new Histories(run.Forks, parts).Forks;

    /// <summary>Returns what is wrong with a customer's money, or not final yet; null if nothing is.</summary>
    public (string Check, string Detail)? Judge(Customer customer, AccountState account, WalletState wallet)
    {
        if (account.Payments > 0 || account.Bills > 0)
            return (Stuck, $"{customer.Account} still waits: {account}");
        var credits = wallet.Credits.Where(credit => credit.Deposit.Account == customer.Account)
            .GroupBy(static credit => (credit.Deposit.Payment, credit.Deposit.Payer)).ToList();
        if (credits.SelectMany(static same => same.Zip(same.Skip(1))).FirstOrDefault(pair => !MayRepeat(pair.First, pair.Second))
            is ({ } first, { } second))
            return (Made, $"{first.Deposit} was applied at {first.At.TotalSeconds} s, and again at {second.At.TotalSeconds} s.");

        if (!IsExact(customer))
            return null;
        var forks = _forks.Where(fork => !(fork.EndedAt <= customer.StartedAt)).ToList();
        var deposits = credits.ConvertAll(static same => same.First().Deposit);
        return JudgeCapital(customer, account, deposits.FindAll(static deposit => deposit.Payer == Payer.Account), forks)
            ?? (forks.Exists(fork => fork.HasSeveralCuts && WasPaidDuring(fork, customer)) ? null : JudgeRewards(deposits, forks));
    }

    /// <summary>Returns true if a customer's money must be exact. Neither a recovery nor an accepted loss may have touched it.</summary>
    public bool IsExact(Customer customer) => _forks.All(fork =>
        fork.EndedAt <= customer.StartedAt || !(IsDamaged(fork) || (fork.Kind == ForkKind.Recovery && WasPaidDuring(fork, customer))));

    private static (string, string)? JudgeCapital(Customer customer, AccountState account, List<Deposit> payments, List<Fork> forks)
    {
        var total = account.Balance + payments.Where(static payment => !payment.IsHeld).Sum(static payment => payment.Amount);
        var mayBeUnopened = customer.OpenedAt is null || forks.Exists(fork => customer.OpenedAt >= fork.KeptBefore);

        // The erasure deletes the balance if it reaches a history that lacks the payout.
        var mayBeErased = customer.PayOutBeforeErasure is var (sentAt, answeredAt) && forks.Exists(fork =>
            !(fork.EndedAt <= sentAt) && answeredAt >= fork.KeptBefore && !(customer.ErasedAt < fork.StartedAt));
        if (total == Customer.Capital || (total == 0 && mayBeUnopened) || (total < Customer.Capital && mayBeErased))
            return null;
        return (total > Customer.Capital ? Made : Lost,
            $"Of {Customer.Capital}, {total} are left. {customer} has {account}, and has paid [{string.Join(", ", payments)}].");
    }

    private static (string, string)? JudgeRewards(List<Deposit> deposits, List<Fork> forks)
    {
        var mayLackEvents = forks.Exists(static fork => fork.MayLackEvents.Any(group => group.Split('.')[0] == MoneyWorkload.Accounts));
        foreach (var same in deposits.GroupBy(static deposit => deposit.Payment))
        {
            var payers = same.Select(static deposit => deposit.Payer).ToList();
            if (!payers.Contains(Payer.Account))
                return (Made, $"{same.First()} rewards a payment that the wallet lacks.");
            if (!mayLackEvents && RewardSubscriber.All.Except(payers).ToList() is [var missing, ..])
                return (Lost, $"The payment {same.Key} of {same.First().Account} lacks its {missing}.");
        }

        return null;
    }

    private bool IsDamaged(Fork fork) => parts.Any(part => fork.Damaged.Contains(part.Name));

    /// <summary>A fork without one cut may keep the effect of a command that it loses, but only of one that was recent.</summary>
    private bool WasPaidDuring(Fork fork, Customer customer) => services.Screenings.Exists(screening =>
        screening.Account == customer.Account && screening.At >= fork.KeptBefore - Margin && !(screening.At > fork.EndedAt + Margin));

    /// <summary>A command may run again if no retry has reached its key for a whole retention.</summary>
    private bool MayRepeat(Credit first, Credit second)
    {
        var retries = services.Deliveries.Where(retry => retry.Deposit == first.Deposit && retry.AnsweredAt < second.At
            && _forks.All(fork => fork.EndedAt <= retry.SentAt || (retry.AnsweredAt < fork.KeptBefore && !IsDamaged(fork))));
        var usedAt = retries.Select(static retry => retry.SentAt).Append(first.At).Max();
        return (second.At - usedAt) * Drift >= services.KeyRetention;
    }
}
