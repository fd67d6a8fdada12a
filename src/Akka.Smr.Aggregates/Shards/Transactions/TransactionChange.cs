using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>
/// The change that a decision of the transaction protocol makes to a shard, as protocol buffers. It starts with a value that is invalid in
/// an <see cref="AggregateChange"/>, so a version without transactions stops at it instead of skipping it. See <c>TransactionChange</c> in
/// <c>aggregates.proto</c>.
/// </summary>
internal sealed class TransactionChange
{
    private const int ExpectedBytes = 1024;
    private const int MarkerField = 12;
    private const int MarkerValue = 127;

    public long Stamp { get; set; }

    /// <summary>The least value of <see cref="TransactionClock.Fence"/> from now on.</summary>
    public long Fence { get; set; }

    public IReadOnlyList<Dependency> Dependencies { get; set; } = [];

    public string Transaction { get; set; } = "";

    public List<PartChange> Parts { get; } = new(2);

    /// <summary>Distinguishes a serialized change of this kind from an <see cref="AggregateChange"/>.</summary>
    public static bool IsOne(ReadOnlySpan<byte> change) => change is [MarkerField << 3, MarkerValue, ..];

    public static TransactionChange Decode(ReadOnlyMemory<byte> bytes)
    {
        var dependencies = new List<Dependency>(1);
        var change = new TransactionChange { Dependencies = dependencies };
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                change.Stamp = (long)reader.Fixed64();
            else if (reader.Field == 2)
                change.Fence = (long)reader.Fixed64();
            else if (reader.Field == 3)
                dependencies.Add(TransactionFields.ReadDependency(reader.Message()));
            else if (reader.Field == 4)
                change.Parts.Add(ReadPart(reader.Message()));
            else if (reader.Field == 5)
                change.Transaction = reader.String();
        }

        return change;
    }

    public byte[] Encode()
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.Int64(MarkerField, MarkerValue);
        writer.Fixed64(1, Stamp);
        writer.Fixed64(2, Fence);
        TransactionFields.Write(ref writer, 3, Dependencies);
        foreach (var part in Parts)
            Write(ref writer, part);
        writer.String(5, Transaction);
        return writer.ToArray();
    }

    private static void Write(ref ProtoWriter writer, PartChange part)
    {
        var start = writer.Begin(4, part.Steps.Count > 0 ? ExpectedBytes : 0);
        writer.String(1, part.Id);
        foreach (var (step, change) in part.Steps)
        {
            var inner = writer.Begin(2, change.Length);
            writer.Int64(1, step);
            writer.Bytes(2, change);
            writer.End(inner);
        }

        if (part.Lock is { } held)
            OpenTransactionsCodec.Write(ref writer, 3, held, staged: []);
        writer.Int64(4, part.ResolveAfter.Ticks);
        writer.Bool(5, part.Unlocks);
        writer.Fixed64(6, part.CommittedAt);
        if (part.Commit is { } commit)
            OpenTransactionsCodec.Write(ref writer, 7, commit);
        foreach (var attempt in part.Forgotten ?? [])
            TransactionFields.Write(ref writer, 8, attempt);
        writer.End(start);
    }

    private static PartChange ReadPart(ProtoReader reader)
    {
        var part = new PartChange("");
        while (reader.Next())
        {
            if (reader.Field == 1)
                part.Id = reader.String();
            else if (reader.Field == 2)
                part.Steps.Add(ReadStep(reader.Message()));
            else if (reader.Field == 3)
                part.Lock = OpenTransactionsCodec.ReadLock(reader.Message(), readRecord: null);
            else if (reader.Field == 4)
                part.ResolveAfter = new TimeSpan(reader.Count());
            else if (reader.Field == 5)
                part.Unlocks = reader.Bool();
            else if (reader.Field == 6)
                part.CommittedAt = (long)reader.Fixed64();
            else if (reader.Field == 7)
                part.Commit = OpenTransactionsCodec.ReadCommit(reader.Message());
            else if (reader.Field == 8)
                (part.Forgotten ??= []).Add(TransactionFields.ReadAttempt(reader.Message()).Attempt);
        }

        return part;
    }

    private static (int Step, byte[] Change) ReadStep(ProtoReader reader)
    {
        var (step, change) = (0, Array.Empty<byte>());
        while (reader.Next())
        {
            if (reader.Field == 1)
                step = reader.Small(int.MaxValue);
            else if (reader.Field == 2)
                change = reader.Bytes().ToArray();
        }

        return (step, change);
    }
}

/// <summary>The change that a <see cref="TransactionChange"/> makes to one aggregate.</summary>
internal sealed class PartChange(string id)
{
    public string Id { get; set; } = id;

    /// <summary>The serialized changes of the steps that have any, each with the step's position.</summary>
    public List<(int Step, byte[] Change)> Steps { get; } = [];

    /// <summary>The lock that is taken, without the changes and the staged record. Those follow from <see cref="Steps"/>.</summary>
    public AggregateLock? Lock { get; set; }

    public TimeSpan ResolveAfter { get; set; }

    /// <summary>True if the lock ends.</summary>
    public bool Unlocks { get; set; }

    /// <summary>The stamp with which the changes in that lock are applied; zero if they are discarded.</summary>
    public long CommittedAt { get; set; }

    /// <summary>The record that is added.</summary>
    public CommitRecord? Commit { get; set; }

    /// <summary>The attempts whose records are removed.</summary>
    public List<AttemptId>? Forgotten { get; set; }
}
