using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store.Transactions;

/// <summary>Loads and saves transactional ids. They wait in a queue by their next deadline, and one timer serves that queue.</summary>
internal sealed class TransactionTable(TopicTables tables, ReplicatedTimers timers)
{
    private const string TimerKey = "transactions";
    private const long IdleMs = 7 * TimeSpan.MillisecondsPerDay;
    private const int PageIds = 32;

    // A query knows only the time of the last command. These checks keep the ages in the status current in an idle group.
    private const long OpenCheckMs = 5000;

    /// <summary>Returns the time at which an open transaction is aborted, or an idle id is removed.</summary>
    public static long DeadlineOf(TransactionRow row) => row.ChangedAt + (row.Open is null ? IdleMs : row.TimeoutMs);

    /// <summary>Loads an id. An unknown one has no producer, nor has one from before a fork, which has aborted its transaction.</summary>
    public TransactionRow Load(string id)
    {
        var row = TransactionRow.Parser.ParseFrom(tables.Transactions.Get(id) ?? []);
        return PrecedesFork(row.Producer) ? new TransactionRow { CheckAt = row.CheckAt } : row;
    }

    /// <summary>Returns true for a producer id that was issued before the last fork, or by an earlier group of this name.</summary>
    public bool PrecedesFork(long producer) => producer <= tables.Head.ForgottenProducer;

    public ErrorCode Check(TransactionRow row, long producer, int epoch) => row.Producer > 0 && producer == row.Producer
        ? epoch == row.Epoch ? ErrorCode.None : ErrorCode.ProducerFenced
        : tables.Head.ForkOffset > 0 && PrecedesFork(producer) ? ErrorCode.ProducerFenced : ErrorCode.InvalidProducerIdMapping;

    /// <summary>Saves an id. It keeps an earlier place in the queue, so that most transactions do not change the queue.</summary>
    public void Save(string id, TransactionRow row)
    {
        var deadline = Math.Min(DeadlineOf(row), row.Open is null ? long.MaxValue : tables.Now + OpenCheckMs);
        if (row.CheckAt == 0 || deadline < row.CheckAt)
        {
            tables.Deadlines.Remove((row.CheckAt, id));
            tables.Deadlines[(row.CheckAt = deadline, id)] = [];
            StartTimer();
        }

        tables.Transactions[id] = row.ToByteArray();
    }

    /// <summary>Takes the first ids that are due from the queue. The caller saves or removes each, and then starts the timer.</summary>
    public IEnumerable<(string Id, TransactionRow Row)> TakeDue()
    {
        foreach (var (key, _) in tables.Deadlines.Scan((0, ""), (tables.Now + 1, ""), PageIds))
        {
            var row = Load(key.Id);
            row.CheckAt = 0;
            tables.Deadlines.Remove(key);
            yield return (key.Id, row);
        }
    }

    public void StartTimer()
    {
        if (tables.Deadlines.Range(1) is [{ Key.At: var next }])
            timers.StartSingleTimer(TimerKey, new ExpireTransactions(), TimeSpan.FromMilliseconds(Math.Max(next - tables.Now, 1)));
    }

    public TransactionPage List(ListTransactions query)
    {
        var ids = query.Only.Length > 0
            ? new[] { query.Only }.Where(tables.Open.Contains)
            : tables.Open.Range(query.After, PageIds).Select(static open => open.Key);
        return new TransactionPage { Transactions = { ids.Select(id => Describe(id, Load(id))) } };
    }

    private TransactionDetails Describe(string id, TransactionRow row) => new()
    {
        TransactionalId = id,
        AgeMs = tables.Now - row.ChangedAt,
        TimeoutMs = row.TimeoutMs,
        Partitions = row.Open.Topics.Sum(static topic => topic.Partitions.Count),
        AwaitsOffsets = row.Open.AwaitsOffsets,
    };
}
