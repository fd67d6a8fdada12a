using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store.Groups;

/// <summary>
/// A consumer group as one command or query sees it, with the phases of Kafka's classic protocol. A rebalance first waits for all members
/// to join, and then for the assignment from the member that it has made the group's leader.
/// </summary>
internal sealed class ConsumerGroup(TopicTables tables, string name, GroupRow row)
{
    // Long enough for all members to reconnect, and for a lost reply. A client that exits at the error cannot start for this long.
    private const long ReportsForkMs = TimeSpan.MillisecondsPerMinute;

    // Long enough for a rebalance and the first commits.
    private const long ResumesMs = 10 * TimeSpan.MillisecondsPerMinute;

    public string Name => name;

    public GroupRow Row => row;

    public bool IsRebalancing => row.Phase is GroupPhase.PreparingRebalance or GroupPhase.CompletingRebalance;

    public bool IsUnused =>
        row.Members.Count + row.Invited.Count + row.Topics.Count + row.PendingProducers.Count == 0 && row.KeptUntil == 0 && !IsResuming;

    /// <summary>True from a fork until a group that is older than that fork has had time to commit new offsets.</summary>
    public bool IsResuming => row.AwaitsResumption || tables.Now < row.ResumesUntil;

    /// <summary>True while a join through a listener of version 1.2.0 is refused. Its log entries must keep their results.</summary>
    public bool ReportsFork => row.ResumedAt > 0 && tables.Now < row.ResumedAt + ReportsForkMs;

    /// <summary>The end of every member id that was issued since the last fork.</summary>
    public string IdSuffix => row.ForkOffset == 0 ? "" : $"-{row.ForkOffset:x}";

    /// <summary>The time of the next timeout; zero for none.</summary>
    public long NextTimeout => row.Members.Concat(row.Invited).Where(static member => !member.IsWaiting)
        .Select(static member => member.ExpiresAt).Concat(IsRebalancing ? [row.Deadline] : [])
        .Concat(row.KeptUntil > 0 ? [row.KeptUntil] : []).DefaultIfEmpty().Min();

    public MemberState? Find(string id) => row.Members.FirstOrDefault(member => member.Id == id);

    public MemberState? FindStatic(string instance) =>
        instance.Length == 0 ? null : row.Members.FirstOrDefault(member => member.Instance == instance);

    /// <summary>True if a later process has joined under a member's instance name.</summary>
    public bool IsFenced(string id, string instance) => FindStatic(instance) is { } current && current.Id != id;

    /// <summary>Gives a static member's place and assignment to its next process, which fences the previous one.</summary>
    public void Rename(MemberState member, string id, JoinGroup command)
    {
        Store(id, new MemberRow(DataOf(member.Id)) { ClientId = command.ClientId, ClientHost = command.ClientHost });
        tables.Members.Remove((name, member.Id));
        (row.Leader, member.Id) = (row.Leader == member.Id ? id : row.Leader, id);
        tables.Changes.Note(ChangeKey.OfGroup(name));
    }

    public MemberRow DataOf(string id) => MemberRow.Parser.ParseFrom(tables.Members.Get((name, id)) ?? []);

    public void Store(string id, MemberRow data) => tables.Members[(name, id)] = data.ToByteArray();

    public ByteString? MetadataOf(MemberRow data) => data.Protocols.FirstOrDefault(protocol => protocol.Name == row.Protocol)?.Data;

    public ErrorCode Check(string id, int generation, string instance = "") => IsFenced(id, instance) ? ErrorCode.FencedInstanceId
        : Find(id) is null ? ErrorCode.UnknownMemberId : generation != row.Generation ? ErrorCode.IllegalGeneration : ErrorCode.None;

    public void Resume()
    {
        if (row.AwaitsResumption)
            (row.AwaitsResumption, row.ResumedAt, row.ResumesUntil) = (false, tables.Now, long.MaxValue);
    }

    /// <summary>Counts only uninterrupted time with members. A client that exits at the report may be restarted much later.</summary>
    public void UpdateResumption()
    {
        if (tables.Now < row.ResumesUntil)
            row.ResumesUntil = row.Members.Count == 0 ? long.MaxValue : Math.Min(row.ResumesUntil, tables.Now + ResumesMs);
    }

    /// <summary>Lets a group exist for another minute. That takes a timer, so it must not use up the room of active groups.</summary>
    public void KeepIfUnused()
    {
        if (IsUnused && tables.Head.ActiveGroups < Limits.ActiveGroups / 2)
            row.KeptUntil = tables.Now + TimeSpan.MillisecondsPerMinute;
    }

    public void Renew(MemberState member) => member.ExpiresAt = tables.Now + member.SessionTimeoutMs;

    public void RestartDeadline() =>
        row.Deadline = tables.Now + row.Members.Select(static member => member.RebalanceTimeoutMs).DefaultIfEmpty().Max();

    /// <summary>Enters a phase, which answers the members that have waited in the previous one.</summary>
    public void Enter(GroupPhase phase)
    {
        if (row.Phase == phase)
            return;
        row.Phase = phase;
        tables.Changes.Note(ChangeKey.OfGroup(name));
        RestartDeadline();
        foreach (var member in row.Members.Where(static member => member.IsWaiting))
        {
            member.IsWaiting = false;
            Renew(member);
        }
    }

    /// <summary>Removes members, and starts a rebalance if there were any.</summary>
    public void Remove(Func<MemberState, bool> isGone)
    {
        var gone = row.Members.Where(isGone).ToList();
        if (gone.Count == 0)
            return;
        foreach (var member in gone)
        {
            row.Members.Remove(member);
            tables.Members.Remove((name, member.Id));
        }

        // A removed member may be waiting for a join, even if the phase stays.
        tables.Changes.Note(ChangeKey.OfGroup(name));
        Enter(GroupPhase.PreparingRebalance);
        StartGenerationIfAllJoined();
    }

    public void StartGenerationIfAllJoined()
    {
        if (row.Members.All(static member => member.IsWaiting))
            StartGeneration();
    }

    /// <summary>Ends the wait for joins. A static member that has not joined stays in the group, but does not lead it.</summary>
    public void StartGeneration()
    {
        // Each member votes for its first protocol that all support.
        var common = row.Members.Take(1).SelectMany(static first => first.Protocols)
            .Where(protocol => row.Members.All(member => member.Protocols.Contains(protocol))).ToList();
        row.Protocol = common.MaxBy(protocol => row.Members.Count(member => member.Protocols.First(common.Contains) == protocol)) ?? "";
        row.Leader = row.Members.FirstOrDefault(static member => member.IsWaiting)?.Id ?? "";
        row.Generation++;
        Enter(row.Members.Count == 0 ? GroupPhase.Empty : GroupPhase.CompletingRebalance);
    }

    /// <summary>Answers a join. If the next rebalance has begun meanwhile, the member learns that from its sync.</summary>
    public Joined JoinReply(string id, string instance = "")
    {
        if (IsFenced(id, instance))
            return new Joined { Error = ErrorCode.FencedInstanceId, Generation = -1 };
        if (Find(id) is not { } member)
            return new Joined { Error = ErrorCode.UnknownMemberId, Generation = -1 };
        if (row.Phase == GroupPhase.PreparingRebalance && member.IsWaiting)
            return new Joined { Member = id, IsPending = true };
        var joined = new Joined { Member = id, Generation = row.Generation, Protocol = row.Protocol, Leader = row.Leader };
        foreach (var other in id == row.Leader ? row.Members : [])
        {
            if (MetadataOf(DataOf(other.Id)) is { } metadata)
                joined.Members.Add(new NamedBytes { Name = other.Id, Data = metadata, Instance = other.Instance });
        }

        return joined;
    }

    public Synced SyncReply(string id, int generation, string instance) => (Check(id, generation, instance), row.Phase) switch
    {
        (not ErrorCode.None and var error, _) => new Synced { Error = error },
        (_, GroupPhase.CompletingRebalance) => new Synced { IsPending = true },
        (_, GroupPhase.Stable) => new Synced { Assignment = DataOf(id).Assignment },
        _ => new Synced { Error = ErrorCode.RebalanceInProgress },
    };
}
