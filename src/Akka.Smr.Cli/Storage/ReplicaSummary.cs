using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Cli.Storage;

/// <summary>The stored position of a replica. A replica does not store its commit index.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Member">The member's name.</param>
/// <param name="StorageId">The random id that was created with the storage.</param>
/// <param name="State">"stored"; "fenced" or "superseded" by a recovery; "empty" if it has not joined a group; or "unreadable".</param>
internal sealed record ReplicaSummary(string Group, string Member, string StorageId, string State)
{
    public const string Unreadable = "unreadable";

    public Guid? GroupId { get; init; }

    public long? Epoch { get; init; }

    public long? Term { get; init; }

    public long? SnapshotIndex { get; init; }

    public long? LastIndex { get; init; }

    public long? LastTerm { get; init; }

    public DateTimeOffset? LastEntryAt { get; init; }

    /// <summary>The members in the latest stored configuration.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>Summarizes a replica's log; null for one that cannot be read.</summary>
    public static ReplicaSummary Of(StoredReplica replica, StoredLog? log)
    {
        var summary = new ReplicaSummary(
            replica.Group, replica.Member, replica.Self.Storage.ToString(), log is null ? Unreadable : "empty");
        if (log?.State is not { Snapshot: { } snapshot, Entries: var entries })
            return summary;
        var last = entries.Count > 0 ? entries[^1] : null;
        var configuration = entries.LastOrDefault(static entry => entry.Kind == EntryKind.Configuration) is { } change
            ? ConfigurationCodec.TryDecode(change.Payload.Span)
            : snapshot.Configuration;
        return summary with
        {
            State = log.RecoveryFence.IsSuperseded ? "superseded" : log.RecoveryFence.IsSet ? "fenced" : "stored",
            GroupId = log.Group?.Id,
            Epoch = log.Group?.Epoch,
            Term = log.Term,
            SnapshotIndex = snapshot.Id.Index.Value,
            LastIndex = (last?.Id ?? snapshot.Id).Index.Value,
            LastTerm = (last?.Id ?? snapshot.Id).Term.Value,
            LastEntryAt = last is null ? null : EntrySummary.TimeOf(last),
            Members = NamesOf(configuration),
        };
    }

    public static List<string> NamesOf(Raft.Membership.Configuration? configuration) => configuration is null
        ? []
        : [.. configuration.Members.ToArray().Select(NameOf).Order(StringComparer.Ordinal)];

    private static string NameOf(Member member) =>
        MemberNames.NameOf(member) + (member.IsWitness ? " (witness)" : member.IsVoter ? "" : " (learner)");
}
