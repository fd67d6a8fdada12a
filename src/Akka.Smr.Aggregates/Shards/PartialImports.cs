using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Collects the <see cref="ImportPart"/> commands that a leader decides. It is a cache and no part of the replicated state: a sender that
/// finds its parts gone starts again. A command may be decided several times, so each step is idempotent.
/// </summary>
internal sealed class PartialImports(AggregateDefinition definition, ApplyContext apply)
{
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string Id, ulong Hash), Collected> _imports = [];

    /// <summary>Performs a step. Returns the import if the step runs it, and otherwise null and the step's reply.</summary>
    public ImportEvents? Receive(string id, ImportPart part, Akka.Serialization.Serialization serialization, out long reply)
    {
        reply = 0;
        if (part.Length == 0)
        {
            _imports.Remove((id, part.Hash));
            return null;
        }

        var collected = _imports.GetValueOrDefault((id, part.Hash));
        collected?.UsedAt = apply.ClusterTime;
        if (!part.Bytes.IsEmpty)
        {
            reply = (collected ?? TryBegin(id, part))?.Add(part) ?? 0;
            return null;
        }

        reply = ImportPart.Incomplete;
        if (collected is null || collected.Received < collected.Bytes.Length)
            return null;
        var declared = definition.Handlers.MessageTypes.Concat(definition.ImportedTypes);
        return ImportBatch.Of(EntityMessages.DecodeFromClient(serialization, collected.Bytes, declared)!)
            ?? throw new InvalidOperationException($"The parts that were sent to {id} are no import.");
    }

    /// <summary>Drops the parts whose sender has stopped, or has turned to another leader.</summary>
    public void DropIdle()
    {
        foreach (var (key, collected) in _imports)
        {
            if (apply.ClusterTime - collected.UsedAt > MaxIdleTime)
                _imports.Remove(key);
        }
    }

    /// <summary>Returns null while other imports leave no room.</summary>
    private Collected? TryBegin(string id, ImportPart part)
    {
        DropIdle();
        var hasRoom = _imports.Values.Sum(static other => (long)other.Bytes.Length) + part.Length <= ImportPart.MaxLength;
        if (part.Offset > 0 || !hasRoom)
            return null;
        return _imports[(id, part.Hash)] = new Collected(new byte[part.Length]) { UsedAt = apply.ClusterTime };
    }

    private sealed class Collected(byte[] bytes)
    {
        public byte[] Bytes => bytes;

        public int Received { get; private set; }

        public TimeSpan UsedAt { get; set; }

        public int Add(ImportPart part)
        {
            if (part.Offset == Received && part.Bytes.Span.TryCopyTo(bytes.AsSpan(Received)))
                Received += part.Bytes.Length;
            return Received;
        }
    }
}
