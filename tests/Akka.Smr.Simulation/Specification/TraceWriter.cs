using System.Buffers.Text;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Specification;

/// <summary>Writes a trace: one JSON array per line, with the name of an action and its arguments.</summary>
internal sealed class TraceWriter(Stream output)
{
    // More than a name, a number or a member takes, with the closing brackets that may follow it.
    private const int MaxValueBytes = 64;

    private readonly byte[] _buffer = new byte[32 * 1024];
    private int _length;
    private int _events;
    private bool _needsComma;

    /// <summary>Starts an event.</summary>
    public TraceWriter Begin(ReadOnlySpan<byte> action)
    {
        Open().StartValue().Put('"');
        action.CopyTo(_buffer.AsSpan(_length));
        _length += action.Length;
        return Put('"');
    }

    /// <summary>Ends an event.</summary>
    public void End()
    {
        Close().Put('\n');
        _needsComma = false;
        _events++;
    }

    /// <summary>Writes the last line, without which the checker rejects the trace.</summary>
    public void Complete()
    {
        Begin("end"u8).Number(_events).End();
        Flush();
    }

    /// <summary>Starts a list, set or record.</summary>
    public TraceWriter Open()
    {
        StartValue();
        _needsComma = false;
        return Put('[');
    }

    /// <summary>Ends a list, set or record.</summary>
    public TraceWriter Close()
    {
        _needsComma = true;
        return Put(']');
    }

    /// <summary>Writes a number.</summary>
    public TraceWriter Number(long value) => StartValue().Digits(value);

    /// <summary>Writes a member with its storage id, or an empty string for none.</summary>
    public TraceWriter Member(Identity member)
    {
        StartValue().Put('"');
        if (member != Identity.None)
            Digits(member.Member.Value).Put('/').Digits(member.Storage.Value);
        return Put('"');
    }

    /// <summary>Writes an entry's index, its term and 32 bits of its hash, because JavaScript's numbers cannot hold all 64.</summary>
    public TraceWriter Entry(Entry entry) =>
        Open().Number(entry.Index.Value).Number(entry.Term.Value).Number((long)(entry.Hash >> 32)).Close();

    /// <summary>Writes a list of entries.</summary>
    public TraceWriter Entries(ReadOnlySpan<Entry> entries)
    {
        Open();
        foreach (var entry in entries)
            Entry(entry);
        return Close();
    }

    /// <summary>Writes the voters, the outgoing voters and their commit quorums. Both sets are empty for null.</summary>
    public TraceWriter Halves(Configuration? configuration) =>
        Voters(configuration, MemberRole.Voter).Voters(configuration, MemberRole.OutgoingVoter)
            .Number(configuration?.IncomingCommitQuorum ?? 0).Number(configuration is { IsJoint: true } ? configuration.CommitQuorum : 0);

    /// <summary>Writes the set of members that have a role.</summary>
    public TraceWriter Voters(Configuration? configuration, MemberRole role)
    {
        Open();
        foreach (var member in configuration is null ? [] : configuration.Members)
        {
            if (member.Role.HasFlag(role))
                Member(member.Identity);
        }

        return Close();
    }

    private TraceWriter StartValue()
    {
        if (_length > _buffer.Length - MaxValueBytes)
            Flush();
        if (_needsComma)
            Put(',');
        _needsComma = true;
        return this;
    }

    private TraceWriter Digits(long value)
    {
        Utf8Formatter.TryFormat(value, _buffer.AsSpan(_length), out var written);
        _length += written;
        return this;
    }

    private TraceWriter Put(char character)
    {
        _buffer[_length++] = (byte)character;
        return this;
    }

    private void Flush()
    {
        output.Write(_buffer, 0, _length);
        _length = 0;
    }
}
