using System.Text;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Akka.Smr.Topics.Store.Groups;

namespace Akka.Smr.Topics.Store.Transactions;

/// <summary>
/// Handles the commands of Kafka's transactions. One command writes all markers and moves all offsets, so a transaction is either open or
/// wholly ended.
/// </summary>
internal sealed class TransactionCoordinator(
    TopicTables tables, ApplyContext apply, TransactionTable transactions, ProducerTable producers, OffsetTable offsets, Cleaner cleaner)
{
    private const int MaxEpoch = short.MaxValue - 1;

    public TransactionsInitialized Init(InitTransactions command)
    {
        var caller = new TransactionalProducer(command.Producer) { Listener = 0, ConnectedAfter = 0 };
        var id = caller.TransactionalId;
        if (Encoding.UTF8.GetByteCount(id) is 0 or > Limits.TransactionalIdBytes)
            return new TransactionsInitialized { Error = ErrorCode.InvalidRequest };
        if (command.TimeoutMs is <= 0 or > Limits.MaxTransactionMs)
            return new TransactionsInitialized { Error = ErrorCode.InvalidTransactionTimeout };
        var row = transactions.Load(id);
        if (!caller.Equals(row.Previous))
        {
            // A producer whose idle id has expired starts again.
            var mayStart = caller.Id < 0 || (row.Producer == 0 ? !transactions.PrecedesFork(caller.Id) : Check(row, caller) == default);
            if (!mayStart)
                return new TransactionsInitialized { Error = ErrorCode.ProducerFenced };
            if (!TryUse(row.Coordinator ??= new(), command.Producer))
                return new TransactionsInitialized { Error = ErrorCode.StaleConnection };
            row.TimeoutMs = command.TimeoutMs;
            StartEpoch(id, row, caller.Id < 0 ? null : caller);
        }

        return new TransactionsInitialized { Producer = new() { TransactionalId = id, Id = row.Producer, Epoch = row.Epoch } };
    }

    public Committed Add(AddToTransaction command)
    {
        var (id, row) = (command.Producer.TransactionalId, transactions.Load(command.Producer.TransactionalId));
        var partitions = command.Topics.SelectMany(static one => one.Partitions, (one, i) => tables.FindPartition(one.Topic, i)).ToList();
        var errors = partitions.ConvertAll(static one => one is null ? ErrorCode.UnknownTopicOrPartition : ErrorCode.None);
        errors.AddRange(command.Groups.Select(static name => GroupTable.IsValidName(name) ? ErrorCode.None : ErrorCode.InvalidGroupId));
        if (errors.Exists(static error => error != ErrorCode.None))
            return new Committed { Errors = { errors.Select(static one => one == default ? ErrorCode.OperationNotAttempted : one) } };
        if (Check(row, command.Producer) is not ErrorCode.None and var refusal)
            return All(refusal, errors.Count);
        if (!TryUse(row.Coordinator ??= new(), command.Producer))
            return All(ErrorCode.StaleConnection, errors.Count);

        var open = row.Open ?? new OpenTransaction { Index = apply.Index, Connection = command.Connection };
        var added = partitions.OfType<Partition>().DistinctBy(static one => one.ChangeKey)
            .Where(one => tables.TransactionsIn(one).Find(row.Producer) is null).ToList();
        open.Groups.AddRange(command.Groups.Except(open.Groups).ToList());
        open.Topics.AddRange(added.GroupBy(static one => one.Topic.Name, static one => one.Number)
            .Select(static topic => new TopicPartitions { Topic = topic.Key, Partitions = { topic } }));
        if (open.Topics.Sum(static topic => topic.Partitions.Count) + open.Groups.Count > Limits.TransactionParts
            || (row.Open is null && tables.Head.OpenTransactions >= Limits.OpenTransactions))
            return All(ErrorCode.PolicyViolation, errors.Count);

        if (row.Open is null)
        {
            (row.Open, row.ChangedAt, tables.Open[id]) = (open, tables.Now, []);
            tables.ChangeHead(static head => head.OpenTransactions++);
        }

        // A batch of an aborted transaction may still be on its way, with a sequence number that fits this one.
        var sender = row.AbortedAt > 0 ? new UsedListener { Id = row.Coordinator.Id, Since = row.AbortedAt } : null;
        added.ForEach(partition => tables.TransactionsIn(partition).Add(row.Producer, new PartRow { Epoch = row.Epoch, Sender = sender }));
        open.AwaitsOffsets |= command.Groups.Count > 0;
        transactions.Save(id, row);
        return All(ErrorCode.None, errors.Count);
    }

    public Committed Stage(StageOffsets command)
    {
        var (commit, row) = (command.Commit, transactions.Load(command.Producer.TransactionalId));
        if (Check(row, command.Producer) != ErrorCode.None)
            return All(ErrorCode.InvalidProducerEpoch, commit.Offsets.Count);
        if (row.Open?.Groups.Contains(commit.Group) != true)
            return All(ErrorCode.InvalidTxnState, commit.Offsets.Count);
        if (!TryUse(row.GroupCoordinator ??= new(), command.Producer))
            return All(ErrorCode.StaleConnection, commit.Offsets.Count);
        var reply = offsets.Stage(commit, row);
        row.Open.AwaitsOffsets = false;
        transactions.Save(command.Producer.TransactionalId, row);
        return reply;
    }

    public Ack End(EndTransaction command)
    {
        var (id, row) = (command.Producer.TransactionalId, transactions.Load(command.Producer.TransactionalId));
        var result = command.Commits ? TransactionResult.WasCommitted : TransactionResult.WasAborted;
        if (Check(row, command.Producer) is not ErrorCode.None and var refusal)
            return new Ack { Error = refusal };
        if (row.Open is not { } open)
            return new Ack { Error = row.LastResult == result ? ErrorCode.None : ErrorCode.InvalidTxnState };

        // The protocol does not number transactions. A request from an older connection may be a late copy that was meant for the last one.
        if (row.LastResult != TransactionResult.NoResult && command.Connection != open.Connection
            && command.Producer.ConnectedAfter < open.Index)
            return new Ack { Error = ErrorCode.StaleConnection };
        Finish(id, row, command.Commits);
        (row.LastResult, row.ChangedAt, row.AbortedAt) = (result, tables.Now, command.Commits ? row.AbortedAt : apply.Index);
        transactions.Save(id, row);
        return new Ack();
    }

    public Ack Abort(AbortTransaction command)
    {
        if (transactions.Load(command.TransactionalId) is not { Open: not null } row)
            return new Ack { Error = ErrorCode.InvalidTxnState };
        StartEpoch(command.TransactionalId, row, askedBy: null);
        return new Ack();
    }

    /// <summary>Aborts at most one transaction, which bounds the command's work.</summary>
    public Ack Expire()
    {
        foreach (var (id, row) in transactions.TakeDue())
        {
            if (TransactionTable.DeadlineOf(row) > tables.Now)
            {
                transactions.Save(id, row);
            }
            else if (row.Open is null)
            {
                tables.Transactions.Remove(id);
            }
            else
            {
                StartEpoch(id, row, askedBy: null);
                break;
            }
        }

        transactions.StartTimer();
        return new Ack();
    }

    private static Committed All(ErrorCode error, int count) => new() { Errors = { Enumerable.Repeat(error, count) } };

    private ErrorCode Check(TransactionRow row, TransactionalProducer caller) => transactions.Check(row, caller.Id, caller.Epoch);

    private bool TryUse(UsedListener used, TransactionalProducer caller) =>
        used.TryUse(new Origin { Listener = caller.Listener, ConnectedAfter = caller.ConnectedAfter }, apply.Index);

    private void StartEpoch(string id, TransactionRow row, TransactionalProducer? askedBy)
    {
        if (row.Open is not null)
            Finish(id, row, commits: false);
        (row.Producer, row.Epoch) = row.Producer == 0 || row.Epoch == MaxEpoch ? (producers.Issue().Id, 0) : (row.Producer, row.Epoch + 1);
        (row.Previous, row.LastResult, row.ChangedAt, row.AbortedAt) = (askedBy, TransactionResult.NoResult, tables.Now, 0);
        transactions.Save(id, row);
    }

    private void Finish(string id, TransactionRow row, bool commits)
    {
        foreach (var partition in row.Open.Topics.SelectMany(static one => one.Partitions, (one, i) => tables.FindPartition(one.Topic, i)))
        {
            if (partition is null || !tables.TransactionsIn(partition).End(row.Producer, commits, tables.Now, tables.Timestamp))
                continue;
            cleaner.OnAppended(partition);
            tables.Save(partition);
        }

        foreach (var group in row.Open.Groups)
            offsets.EndTransaction(group, row.Producer, commits);
        row.Open = null;
        tables.Open.Remove(id);
        tables.ChangeHead(static head => head.OpenTransactions--);
    }
}
