using Akka.Smr;
using Akka.Smr.Aggregates;

namespace Transfers;

/// <summary>Opens the accounts, transfers money between them, and reads them all at once. Thread-safe.</summary>
internal sealed class Bank(Smr smr)
{
    public const int Accounts = 20;
    public const long OpeningBalance = 1000;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Deposits the opening balances in one transaction.</summary>
    public Task Open(CancellationToken cancellationToken)
    {
        var opening = smr.Transaction(session: "opening", sequence: 1);
        for (var account = 0; account < Accounts; account++)
            opening = opening.Execute(Node.Region, IdOf(account), new Deposit(OpeningBalance));
        return Retry(() => opening.Commit(cancellationToken), cancellationToken);
    }

    /// <summary>Transfers an amount exactly once. Returns false if the withdrawal was refused; then neither account has changed.</summary>
    public async Task<bool> Transfer(string customer, long number, int from, int to, long amount, CancellationToken cancellationToken)
    {
        // The session makes it safe to commit again after an unknown outcome.
        var transfer = smr.Transaction(session: customer, sequence: number)
            .Execute(Node.Region, IdOf(from), new Withdraw(amount))
            .Execute(Node.Region, IdOf(to), new Deposit(amount));
        return (await Retry(() => transfer.Commit(cancellationToken), cancellationToken)).IsDone;
    }

    /// <summary>Returns the balances of all accounts as of one moment.</summary>
    public async Task<long[]> Balances(CancellationToken cancellationToken)
    {
        var reads = Enumerable.Range(0, Accounts).Select(account => (Node.Region, IdOf(account), (object)new GetBalance()));
        var result = await Retry(() => smr.ReadTogether(reads, cancellationToken), cancellationToken);
        return [.. Enumerable.Range(0, Accounts).Select(result.Reply<long>)];
    }

    /// <summary>Sums all accounts as of one stamp. It takes no locks, and would work for any number of accounts.</summary>
    public async Task<long> Total(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                if (await smr.CurrentStamp([Node.Region], cancellationToken) is { IsDone: true, Value: var stamp })
                    return await smr.ReadAllAt<long>(stamp, Node.Region, new GetBalance(), cancellationToken)
                        .Select(account => account.Value).SumAsync(cancellationToken);
            }
            catch (SmrRejectedException)
            {
                // A shard has no leader, or a restarted replica lacks the state at that stamp.
            }

            await Task.Delay(RetryDelay, cancellationToken);
        }
    }

    private static string IdOf(int account) => $"account-{account}";

    private static async Task<TransactionResult> Retry(Func<Task<TransactionResult>> call, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await call() is { Outcome: SmrOutcome.Done or SmrOutcome.Failed } result)
                return result;
            await Task.Delay(RetryDelay, cancellationToken);
        }
    }
}
