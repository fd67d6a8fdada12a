using Akka.Actor;

namespace Akka.Smr.Aggregates.Tests.Decisions;

internal sealed record Pay(int Amount);

internal sealed record Paid(int Amount);

/// <summary>Like <see cref="Pay"/>, with an event that only the newer release has.</summary>
internal sealed record Tip(int Amount);

internal sealed record Tipped(int Amount) : IFormerEvent
{
    /// <summary>Readers get an event for which the aggregate has no handler.</summary>
    public object Today() => new Tip(Amount);
}

/// <summary>Awaits an approval, and then pays its amount.</summary>
internal sealed record PayIfApproved(string Approval);

/// <summary>Pays 1 this many times, each with an event of a kilobyte.</summary>
internal sealed record PayMany(int Count);

internal sealed record Noted(string Text);

internal sealed record PayLater(int Amount, int Milliseconds);

internal sealed record TipLater(int Amount);

internal sealed record CancelPayment;

/// <summary>Draws GUIDs and starts timers in both the command handler and the event handler.</summary>
internal sealed record Draw;

internal sealed record Drawn(Guid FromApply, Guid FromSystem);

internal sealed record CloseWallet;

internal sealed record WalletClosed;

internal sealed record GetIndex;

internal sealed record GetPayments;

internal sealed record GetGuids;

/// <summary>A state that its event handlers mutate, as those of a persistent actor do.</summary>
internal sealed class Purse
{
    public List<int> Payments { get; set; } = [];

    public List<Guid> Guids { get; set; } = [];

    public bool SawTimer { get; set; }
}

/// <summary>The behaviour of one deployment of <see cref="Wallet"/>, and a record of what its handlers did.</summary>
internal sealed class WalletRelease
{
    public int Limit { get; init; } = int.MaxValue;

    public int Fee { get; init; }

    /// <summary>True if the handler of <see cref="Paid"/> throws.</summary>
    public bool IsBroken { get; init; }

    public bool HasTips { get; init; }

    /// <summary>False for a release before the command <see cref="Tip"/>.</summary>
    public bool HandlesTip { get; init; } = true;

    /// <summary>False for a release that has dropped the handler of <see cref="Paid"/>.</summary>
    public bool HandlesPaid { get; init; } = true;

    /// <summary>The payments in the initial state.</summary>
    public IReadOnlyList<int> Welcome { get; init; } = [];

    /// <summary>The amount of every run of the handler of <see cref="Pay"/>.</summary>
    public List<int> Decided { get; } = [];

    public List<int> Refused { get; } = [];

    /// <summary>Every run of the asynchronous handler, with the balance that it saw.</summary>
    public List<(string Approval, int Balance, TaskCompletionSource<int> Amount, CancellationToken Token)> Approvals { get; } = [];

    public Props Props => Props.Create(() => new Wallet(this));
}

internal sealed class Wallet : Aggregate<Purse>
{
    public Wallet(WalletRelease release)
        : base(new Purse { Payments = [.. release.Welcome] })
    {
        Command<Pay>((purse, pay) =>
        {
            release.Decided.Add(pay.Amount);
            if (pay.Amount <= release.Limit && purse.Payments.Sum() + pay.Amount >= 0)
                return Persist(new Paid(pay.Amount)).Reply(static after => after.Payments.Sum());
            release.Refused.Add(pay.Amount);
            return Refuse("not allowed");
        });
        if (release.HandlesTip)
            Command<Tip>((_, tip) => Persist(release.HasTips ? new Tipped(tip.Amount) : new Paid(tip.Amount)).Reply(0));
        Command<TipLater>((_, later) =>
        {
            Timers.StartSingleTimer("tip", new Tip(later.Amount), TimeSpan.FromSeconds(1));
            return Reply(0);
        });
        CommandAsync<PayIfApproved>(async (purse, pay, token) =>
        {
            var approval = new TaskCompletionSource<int>();
            release.Approvals.Add((pay.Approval, purse.Payments.Sum(), approval, token));
            var amount = await approval.Task.ConfigureAwait(false);
            Timers.StartSingleTimer($"reward for {Id}", new Pay(1), TimeSpan.FromMinutes(1));
            return Persist(new Paid(amount)).Reply(after => $"{Id} has {after.Payments.Sum()}");
        });
        Command<PayMany>((_, many) =>
            Persist(Enumerable.Repeat(new Noted(new string('x', 1000)), many.Count)).Reply(_ => Apply.Index));
        Command<PayLater>((_, later) =>
        {
            Timers.StartSingleTimer("pay", new Pay(later.Amount), TimeSpan.FromMilliseconds(later.Milliseconds));
            return Reply(0);
        });
        Command<CancelPayment>((_, _) =>
        {
            Timers.Cancel("pay");
            return Reply(Timers.IsTimerActive("pay"));
        });
        Command<Draw>((_, _) =>
        {
            Timers.StartSingleTimer("of the command", new Pay(1), TimeSpan.FromSeconds(1));
            return Persist(new Drawn(Apply.NewGuid(), Guid.NewGuid())).Reply(static after => after.Guids.ToArray());
        });
        Command<CloseWallet>((_, _) => Persist(new WalletClosed()).End().Reply(0));
        Command<GetIndex>((_, _) => Reply(Apply.Index));
        DeclareEvents(release);
        Query<GetPayments>(static purse => purse.Payments.ToArray());
        Query<GetGuids>(static purse => purse.SawTimer ? purse.Guids.ToArray() : []);
    }

    private static Purse Add(Purse purse, int amount)
    {
        purse.Payments.Add(amount);
        return purse;
    }

    private void DeclareEvents(WalletRelease release)
    {
        if (release.HandlesPaid)
        {
            Event<Paid>((purse, paid) => release.IsBroken
                ? throw new InvalidOperationException("The handler is broken.")
                : Add(purse, paid.Amount - release.Fee));
        }

        Event<Noted>(static (purse, _) => Add(purse, 1));
        Event<WalletClosed>(static (purse, _) => purse);
        Event<Drawn>((purse, drawn) =>
        {
            purse.SawTimer = Timers.IsTimerActive("of the command");
            Timers.StartSingleTimer("of the event", new Pay(2), TimeSpan.FromSeconds(2));
            purse.Guids.AddRange([drawn.FromApply, drawn.FromSystem, Apply.NewGuid()]);
            return purse;
        });
        if (release.HasTips)
            Event<Tipped>(static (purse, tipped) => Add(purse, tipped.Amount));
    }
}
