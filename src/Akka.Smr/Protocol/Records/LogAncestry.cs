using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>Tells whether a replica has all the published events that its state refers to.</summary>
internal enum EventCoverage : byte
{
    /// <summary>The ancestry is that of a backup.</summary>
    NotStated = 0,

    /// <summary>The replica is still finding out.</summary>
    Counting = 1,

    Missing = 2,

    Complete = 3,
}

/// <summary>
/// The elections and forks that have led to a log. They tell a group from a copy of its volumes, which has the same id, and show how much
/// it has kept of an earlier epoch.
/// </summary>
/// <param name="Lineage">The terms since the last fork.</param>
/// <param name="Forks">The forks, oldest first. Versions before 1.4.0 give only their gaps.</param>
internal sealed record LogAncestry(LogLineage Lineage, IReadOnlyList<Fork> Forks)
{
    public EventCoverage Events { get; init; }

    /// <summary>Returns the position of the fork that has ended an epoch; -1 if there is none.</summary>
    public int ForkAfter(GroupId earlier)
    {
        var at = Forks.Count - 1;
        while (at >= 0 && Forks[at].Earlier != earlier)
            at--;
        return at;
    }

    /// <summary>Returns the fork that has ended an epoch, or else the last one; null if there is no fork.</summary>
    public Fork? NearestFork(GroupId earlier) => ForkAfter(earlier) is >= 0 and var at ? Forks[at] : Forks is [.., var last] ? last : null;

    /// <summary>Returns this ancestry without the terms that a replica of an epoch does not need.</summary>
    public LogAncestry For(GroupId earlier) => this with
    {
        Forks = [.. Forks.Select(fork => fork.Earlier == earlier ? fork : fork with { Kept = fork.Kept?.WithNewestTerms(0) })],
    };

    public byte[] Encode() => AncestryCodec.ToProto(this).ToByteArray();

    /// <summary>Empty bytes give an ancestry that contradicts nothing. Malformed ones cause <see cref="InvalidDataException"/>.</summary>
    public static LogAncestry Read(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return AncestryCodec.Read(bytes);
        }
        catch (SerializationException malformed)
        {
            throw new InvalidDataException($"The backup's list of terms is corrupt. {malformed.Message}", malformed);
        }
    }
}
