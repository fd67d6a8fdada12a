using System.Buffers;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.StateMachines.Decisions;

/// <summary>
/// The replicated state that determines whether a logged decision is valid. A decision is computed for one log position, on the leader's
/// applied state plus its earlier decisions. It is therefore valid unless an entry after that state had a result that the leader did not
/// predict. It is part of each snapshot. See <c>DecisionState</c> in <c>decisions.proto</c>.
/// </summary>
internal sealed class DecisionState
{
    // The leading parts of the decision that is being received.
    private ArrayBufferWriter<byte>? _parts;

    /// <summary>The index of the entry that switched the group to decisions; zero if it replicates commands.</summary>
    public LogIndex SwitchedAt { get; private set; }

    public bool IsOn => SwitchedAt > LogIndex.Zero;

    /// <summary>The index of the last entry with a result that a leader could not predict.</summary>
    public LogIndex InvalidatedAt { get; private set; }

    public void Switch(LogIndex at)
    {
        if (!IsOn)
            SwitchedAt = InvalidatedAt = at;
    }

    /// <summary>Voids all decisions that were made before this entry was applied.</summary>
    public void Invalidate(LogIndex at)
    {
        if (IsOn)
            InvalidatedAt = at;
    }

    public bool IsValid(in LoggedDecision decision, EntryId at) => IsOn && decision.At == at && decision.Base >= InvalidatedAt;

    /// <summary>Adds a leading part. The parts of an incomplete earlier decision are discarded.</summary>
    public void AddPart(ReadOnlySpan<byte> payload)
    {
        if (payload[0] == DecisionParts.First)
            _parts = new ArrayBufferWriter<byte>();
        _parts?.Write(payload[1..]);
    }

    /// <summary>Returns the decision that ends with this payload.</summary>
    public LoggedDecision Complete(ReadOnlyMemory<byte> payload)
    {
        var leading = _parts;
        _parts = null;
        if (payload.Span[0] == DecisionParts.First)
            return LoggedDecision.Decode(payload[1..]);
        if (leading is null)
            throw new InvalidDataException("The log contains the last part of a decision without its other parts.");
        leading.Write(payload.Span[1..]);
        return LoggedDecision.Decode(leading.WrittenMemory);
    }

    public byte[] Save()
    {
        var writer = new ProtoWriter(32 + (_parts?.WrittenCount ?? 0));
        writer.Int64(1, SwitchedAt.Value);
        writer.Int64(2, InvalidatedAt.Value);
        writer.Bytes(3, _parts is null ? default : _parts.WrittenSpan);
        return writer.ToArray();
    }

    /// <summary>Replaces the state with a saved one. Empty input is the state of a group that replicates commands.</summary>
    public void Load(ReadOnlyMemory<byte> saved)
    {
        (SwitchedAt, InvalidatedAt, _parts) = (LogIndex.Zero, LogIndex.Zero, null);
        for (var reader = new ProtoReader(saved); reader.Next();)
        {
            if (reader.Field == 1)
                SwitchedAt = new LogIndex(reader.Count());
            else if (reader.Field == 2)
                InvalidatedAt = new LogIndex(reader.Count());
            else if (reader.Field == 3)
                (_parts = new ArrayBufferWriter<byte>()).Write(reader.Bytes().Span);
        }
    }
}
