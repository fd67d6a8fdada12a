using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>The store's state without replication, with a manual clock.</summary>
internal sealed class UnreplicatedStore
{
    private long _index;

    public StoreState State { get; set; } = StoreState.Initial;

    public TimeSpan Time { get; set; }

    /// <summary>False for a group below feature level 9.</summary>
    public bool ReplacesPasswords { get; set; } = true;

    public CommandContext Now => new(Time.Ticks, _index, 1);

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    public static KeySpan Span(string key, string end = "") => new() { Key = Bytes(key), RangeEnd = Bytes(end) };

    /// <summary>Applies a command and returns its reply or error.</summary>
    public object Execute(IMessage command)
    {
        _index++;
        (State, var reply) = command switch
        {
            PutRequest put => KeyCommands.Put(State, put, Now),
            DeleteRangeRequest deletion => KeyCommands.Delete(State, deletion, Now),
            TxnRequest txn => KeyCommands.Transact(State, txn, Now),
            PutNext put => KeyCommands.PutNext(State, put, Now),
            CompactionRequest compaction => KeyCommands.Compact(State, compaction, Now),
            OpenSession open => SessionCommands.Open(State, open, Now),
            KeepAlive alive => SessionCommands.KeepAlive(State, alive, Now),
            CloseSession close => SessionCommands.Close(State, close, Now),
            TakeCache take => CacheCommands.Acquire(State, take, Now),
            RecallCache recall => CacheCommands.Recall(State, recall, Now),
            ReturnCache giveBack => CacheCommands.Return(State, giveBack, Now),
            LimitHistory limit => StoreCommands.Limit(State, limit, Now),
            StagePart part => StagedParts.Stage(State, part, Now),
            ImportStep step => ImportCommands.Step(State, step, Now, ReplacesPasswords),
            EndSessions => (SessionCommands.EndDue(State, Now), Now),
            GetCacheHolders holders => (State, CacheCommands.List(State, holders, Now)),
            GetStoreStatus status => (State, StoreCommands.Status(State, status, Now)),
            RangeRequest range => (State, KeyQueries.Range(State, range, Now)),
            ReadTxn txn => (State, KeyQueries.Transact(State, txn, Now)),
            ReadChanges changes => (State, HistoryReader.Read(State, changes, Now)),
            GetSessions sessions => (State, SessionCommands.List(State, sessions, Now)),
            _ => throw new NotSupportedException(command.Descriptor.Name),
        };
        return reply;
    }

    /// <summary>Applies a command that must succeed.</summary>
    public T Execute<T>(IMessage command) => Assert.IsType<T>(Execute(command));

    /// <summary>Applies a command that must be rejected, and returns the error code.</summary>
    public string Refusal(IMessage command)
    {
        var before = State;
        var error = Execute<StoreError>(command);
        Assert.Same(before, State);
        return error.Code;
    }

    /// <summary>Puts a value, and returns the revision.</summary>
    public long Put(string key, string value = "", long session = 0) =>
        Execute<PutResponse>(new PutRequest { Key = Bytes(key), Value = Bytes(value), Lease = session }).Header.Revision;

    /// <summary>Deletes keys and returns their number.</summary>
    public long Delete(string key, string end = "") =>
        Execute<DeleteRangeResponse>(new DeleteRangeRequest { Key = Bytes(key), RangeEnd = Bytes(end) }).Deleted;

    /// <summary>Returns keys and their values as <c>key=value</c>.</summary>
    public string[] Read(string key, string end = "", long revision = 0) =>
        [.. Execute<RangeResponse>(new RangeRequest { Key = Bytes(key), RangeEnd = Bytes(end), Revision = revision }).Kvs.Select(Text)];

    /// <summary>Returns the changes after a revision as <c>revision key=value</c> or <c>revision -key</c>.</summary>
    public string[] Changes(long after) =>
        [.. Execute<Changes>(new ReadChanges { AfterRevision = after, Spans = { Span("\0", "\0") } }).Events.Select(Text)];

    public static string Text(KeyValue entry) => $"{entry.Key.ToStringUtf8()}={entry.Value.ToStringUtf8()}";

    public static string Text(Protos.Event change) =>
        change.Type == Protos.Event.Types.EventType.Put
            ? $"{change.Kv.ModRevision} {Text(change.Kv)}"
            : $"{change.Kv.ModRevision} -{change.Kv.Key.ToStringUtf8()}";

    /// <summary>Replaces the state with the result of a snapshot round trip.</summary>
    public void Restore() =>
        State = StoreParts.Split(State).Select(part => StorePart.Parser.ParseFrom(part.ToByteArray())).Aggregate(
            StoreState.Initial, StoreParts.Add);
}
