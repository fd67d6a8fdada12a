using Akka.Actor;

namespace Wallets;

/// <summary>One customer for each wallet. A customer repeats a deposit until it gets the receipt.</summary>
internal sealed class Customers(IActorRef wallets, string idPrefix = "")
{
    private const int Count = 48;

    /// <summary>The number of deposits that each customer makes after a disruption has ended.</summary>
    private const int FinalDeposits = 20;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromMinutes(1);

    private readonly (long Deposits, long Cents)[] _paid = new (long, long)[Count];
    private readonly Receipt[] _receipts = new Receipt[Count];

    /// <summary>The number and the sum of the acknowledged deposits.</summary>
    public (long Deposits, long Cents) Paid => (_paid.Sum(paid => paid.Deposits), _paid.Sum(paid => paid.Cents));

    /// <summary>The last receipt of each wallet.</summary>
    public Receipt[] Receipts => [.. _receipts];

    /// <summary>True if each wallet's balance is the sum of its acknowledged deposits.</summary>
    public bool BalancesMatch => _paid.Select(paid => paid.Cents).SequenceEqual(_receipts.Select(receipt => receipt.Balance));

    public static string IdOf(int customer) => $"wallet-{customer}";

    /// <summary>Makes deposits until a task has completed, and a few more.</summary>
    public Task DepositDuring(Task disruption) => Task.WhenAll(Enumerable.Range(0, Count).Select(async customer =>
    {
        for (var left = FinalDeposits; left > 0; left -= disruption.IsCompleted ? 1 : 0)
        {
            await Deposit(customer);

            // The nodes share this machine, and one that is starting needs processor time.
            await Task.Delay(disruption.IsCompleted ? 25 : 250);
        }
    }));

    private async Task Deposit(int customer)
    {
        var deposit = new Deposit(idPrefix + IdOf(customer), _paid[customer].Deposits + 1, Random.Shared.Next(1, 10_000));
        for (var attempts = GiveUpAfter / RetryAfter; ; attempts--)
        {
            try
            {
                _receipts[customer] = await wallets.Ask<Receipt>(deposit, RetryAfter);
                _paid[customer] = (deposit.Number, _paid[customer].Cents + deposit.Cents);
                return;
            }
            catch (AkkaException) when (attempts > 0)
            {
                // The wallet is moving or its write has failed. It ignores a deposit that it already has.
            }
        }
    }
}
