using System.Diagnostics;
using Akka.Smr.Benchmarks.Load;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>Thread-safe access to a bank. Each method makes one attempt, and returns false or null if the attempt failed.</summary>
internal interface IBankClient
{
    Task<bool> Deposit(int account, int amount);

    /// <summary>Transfers one unit.</summary>
    Task<bool> Transfer(int from, int to);

    Task<long?> Balance(int account);
}

/// <summary>Runs a <see cref="BankLoad"/>. The nodes of all compared systems use this class, so their clients behave alike.</summary>
internal sealed class BankClients(BankLoad load, IBankClient client)
{
    /// <summary>The balance of a new account. It is large enough that no withdrawal is refused.</summary>
    public const long OpeningBalance = 1_000_000_000;

    private readonly Histogram _latencies = new();
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private long _failedAttempts;
    private long _sum;
    private int _visited;

    private bool IsRunning => Stopwatch.GetElapsedTime(_startedAt) < load.Duration;

    public async Task<BankSample> Run()
    {
        var cpu = Environment.CpuUsage.TotalTime;
        var clients = await Task.WhenAll(Enumerable.Range(0, load.Clients).Select(_ => Task.Run(RunClient)));
        return new BankSample(
            Array.ConvertAll(clients, static each => each.Completed),
            _latencies,
            clients.Select(static each => each.Longest).DefaultIfEmpty().Max(),
            _failedAttempts,
            Environment.CpuUsage.TotalTime - cpu,
            _sum);
    }

    private async Task<(long Completed, TimeSpan Longest)> RunClient()
    {
        var (completed, longest) = (0L, TimeSpan.Zero);
        while (IsRunning && NextRequest() is { } attempt)
        {
            var sentAt = Stopwatch.GetTimestamp();
            bool isDone;
            while (!(isDone = await attempt()))
            {
                Interlocked.Increment(ref _failedAttempts);
                if (!IsRunning)
                    break;
            }

            var waited = Stopwatch.GetElapsedTime(sentAt);
            longest = waited > longest ? waited : longest;
            completed += isDone && IsRunning ? 1 : 0;
            if (isDone)
                _latencies.Add((long)waited.TotalMicroseconds);
        }

        return (completed, longest);
    }

    private Func<Task<bool>>? NextRequest()
    {
        var index = load.Work is BankWork.Open or BankWork.Audit
            ? Interlocked.Increment(ref _visited) - 1
            : Random.Shared.Next(load.Accounts);
        var account = load.FirstAccount + index;
        var other = load.FirstAccount + ((index + Random.Shared.Next(1, Math.Max(2, load.Accounts))) % load.Accounts);
        return index >= load.Accounts ? null : load.Work switch
        {
            BankWork.Open => () => client.Deposit(account, 0),
            BankWork.Deposits => () => client.Deposit(account, 1),
            BankWork.Transfers => () => client.Transfer(account, other),
            _ => () => Audit(account),
        };
    }

    private async Task<bool> Audit(int account)
    {
        var balance = await client.Balance(account);
        Interlocked.Add(ref _sum, balance ?? 0);
        return balance is not null;
    }
}
