using Akka.Smr.Benchmarks.Transactions;
using Orleans.Transactions;

namespace Akka.Smr.Benchmarks.Silo;

/// <summary>Calls the accounts from inside the silo's process.</summary>
internal sealed class GrainClient(IGrainFactory grains, ITransactionClient transactions) : IBankClient
{
    private static int _hasReported;

    public Task<bool> Deposit(int account, int amount) => Attempt(() => Account(account).Book(amount));

    // Orleans resolves a deadlock only by a timeout of several seconds. Locking the accounts in order avoids deadlocks.
    public Task<bool> Transfer(int from, int to) => Attempt(() => transactions.RunTransaction(TransactionOption.Create, async () =>
    {
        await Account(Math.Min(from, to)).Book(from < to ? -1 : 1);
        await Account(Math.Max(from, to)).Book(from < to ? 1 : -1);
    }));

    public async Task<long?> Balance(int account)
    {
        long? balance = null;
        await Attempt(async () => balance = await Account(account).Balance());
        return balance;
    }

    private static async Task<bool> Attempt(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (Exception failure) when (failure is OrleansTransactionException or TimeoutException)
        {
            if (Interlocked.Exchange(ref _hasReported, 1) == 0)
                await Console.Error.WriteLineAsync($"The first failure of a silo: {failure.GetType().Name}: {failure.Message}");
            return false;
        }
    }

    private IAccountGrain Account(int number) => grains.GetGrain<IAccountGrain>(number);
}
