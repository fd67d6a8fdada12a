using Akka.Smr.Benchmarks.Transactions;
using Orleans.Concurrency;
using Orleans.Transactions.Abstractions;

namespace Akka.Smr.Benchmarks.Silo;

/// <summary>An account whose changes take part in transactions.</summary>
public interface IAccountGrain : IGrainWithIntegerKey
{
    /// <summary>Changes the balance, and returns it. A negative amount is a withdrawal.</summary>
    [Transaction(TransactionOption.CreateOrJoin)]
    Task<long> Book(long amount);

    [Transaction(TransactionOption.CreateOrJoin)]
    Task<long> Balance();
}

[GenerateSerializer]
public sealed class Funds
{
    [Id(0)]
    public long Amount { get; set; } = BankClients.OpeningBalance;
}

/// <summary>An account that refuses to be overdrawn. Orleans requires transactional grains to be reentrant.</summary>
[Reentrant]
public sealed class AccountGrain([TransactionalState("funds", AccountGrain.Storage)] ITransactionalState<Funds> state)
    : Grain, IAccountGrain
{
    public const string Storage = "accounts";

    public Task<long> Book(long amount) => state.PerformUpdate(funds =>
        funds.Amount + amount < 0 ? throw new InvalidOperationException("insufficient funds") : funds.Amount += amount);

    public Task<long> Balance() => state.PerformRead(static funds => funds.Amount);
}
