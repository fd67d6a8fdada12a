using Akka.Smr.Benchmarks.Load;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>The requests that the clients of a bank send.</summary>
internal enum BankWork
{
    /// <summary>One deposit of nothing to each account, so that all accounts are stored and active. The load ends after the last.</summary>
    Open,

    /// <summary>Deposits to random accounts, without transactions.</summary>
    Deposits,

    /// <summary>Transfers between two random accounts.</summary>
    Transfers,

    /// <summary>One read of each account. The load ends after the last.</summary>
    Audit,
}

/// <summary>The load of closed-loop clients on a range of accounts.</summary>
/// <param name="Work">The requests.</param>
/// <param name="Clients">The number of clients.</param>
/// <param name="FirstAccount">The number of the first account.</param>
/// <param name="Accounts">The number of accounts.</param>
/// <param name="Duration">The time after which the clients start no further attempt.</param>
internal sealed record BankLoad(BankWork Work, int Clients, int FirstAccount, int Accounts, TimeSpan Duration)
{
    /// <summary>True if each deposit and transfer has a new idempotency key, and goes to <see cref="BankNode.KeyedRegion"/>.</summary>
    public bool HasKeys { get; init; }
}

/// <summary>The results of a <see cref="BankLoad"/> on one node.</summary>
/// <param name="PerClient">The number of requests that each client completed within the duration.</param>
/// <param name="Latencies">The time from each request's first attempt to its success, also for requests that outlast the duration.</param>
/// <param name="Longest">The longest wait of any request, including those that had not succeeded when their client stopped.</param>
/// <param name="FailedAttempts">The number of attempts that were aborted, refused or left without an outcome.</param>
/// <param name="Cpu">The CPU time of the node's process.</param>
/// <param name="Sum">The sum of the balances, for <see cref="BankWork.Audit"/>.</param>
internal sealed record BankSample(long[] PerClient, Histogram Latencies, TimeSpan Longest, long FailedAttempts, TimeSpan Cpu, long Sum);
