using System.Text;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store.Groups;

/// <summary>Handles the commands with which members join a consumer group, stay in it and leave it.</summary>
internal sealed class GroupCoordinator(TopicTables tables, GroupTable groups, ApplyContext apply, StateMachineApi api)
{
    private const int MaxProtocols = 16;
    private const int IdPrefixLength = 47;

    // A member's id and framing in the reply to the group's leader.
    private const int BytesPerMember = 112;

    private bool HasAdministration => api.CommandHas(Feature.KafkaAdministration);

    public Joined Join(JoinGroup command)
    {
        if (!HasAdministration)
            command = new JoinGroup(command) { Instance = "", Origin = null };
        var group = groups.LoadFor(command.Group, command.Member);
        if (CheckJoin(group, command) is not ErrorCode.None and var error)
            return new Joined { Error = error, Generation = -1, Member = command.Member };
        var (row, isNew) = (group.Row, command.Member.Length == 0);
        group.Resume();
        if (group.ReportsFork && command.HasReportedFork && command.ReportedFork != row.ForkOffset)
        {
            groups.Save(group);
            return new Joined { Error = ErrorCode.PolicyViolation, Generation = -1, Member = command.Member, Fork = row.ForkOffset };
        }

        var id = isNew ? NewId(command.Instance.Length > 0 ? command.Instance : command.ClientId) + group.IdSuffix : command.Member;
        var (restarted, leader) = (isNew ? group.FindStatic(command.Instance) : null, row.Leader);
        var member = restarted ?? group.Find(id) ?? new MemberState { Id = id };
        if (command.Origin is { } origin && !(member.Listener ??= new()).TryUse(origin, apply.Index))
            return new Joined { Error = ErrorCode.StaleConnection, Generation = -1, Member = command.Member };
        if (restarted is not null)
            group.Rename(restarted, id, command);
        member.SessionTimeoutMs = command.SessionTimeoutMs;
        member.RebalanceTimeoutMs = command.RebalanceTimeoutMs > 0 ? command.RebalanceTimeoutMs : command.SessionTimeoutMs;
        group.Renew(member);
        if (restarted is not null && row.Phase == GroupPhase.Stable && WantsSameAssignment(group, member, command))
        {
            // The reply names the leader's previous id, so that a restarted leader computes no assignment, which would be ignored.
            groups.Save(group);
            return new Joined { Member = id, Generation = row.Generation, Protocol = row.Protocol, Leader = leader };
        }

        if (isNew && command is { RequiresMemberId: true, Instance: "" })
        {
            row.Invited.Add(member);
            groups.Save(group);
            return new Joined { Error = ErrorCode.MemberIdRequired, Generation = -1, Member = member.Id };
        }

        // An unchanged member has only missed its reply. The leader of a stable group joins in order to assign new partitions.
        if (row.Phase == GroupPhase.PreparingRebalance || (row.Phase == GroupPhase.Stable && row.Leader == member.Id)
            || restarted is not null || !group.DataOf(member.Id).Protocols.Equals(command.Protocols))
            Rebalance(group, member, command);
        groups.Save(group);
        return group.JoinReply(member.Id);
    }

    public Synced Sync(SyncGroup command)
    {
        var group = groups.LoadFor(command.Group, command.Member);
        if (group.Check(command.Member, command.Generation, command.Instance) == ErrorCode.None)
        {
            if (HasAdministration
                && (Differs(command.ProtocolType, group.Row.ProtocolType) || Differs(command.Protocol, group.Row.Protocol)))
                return new Synced { Error = ErrorCode.InconsistentGroupProtocol };
            var member = group.Find(command.Member)!;
            group.Renew(member);
            if (group.Row.Phase == GroupPhase.CompletingRebalance)
            {
                member.IsWaiting = true;
                if (member.Id == group.Row.Leader)
                    Assign(group, command);
            }

            groups.Save(group);
        }

        return group.SyncReply(command.Member, command.Generation, command.Instance);
    }

    public Ack Heartbeat(Heartbeat command)
    {
        var group = groups.LoadFor(command.Group, command.Member);
        if (group.Check(command.Member, command.Generation, command.Instance) is not ErrorCode.None and var error)
            return new Ack { Error = error };
        group.Renew(group.Find(command.Member)!);
        groups.Save(group);
        return new Ack { Error = group.Row.Phase == GroupPhase.PreparingRebalance ? ErrorCode.RebalanceInProgress : ErrorCode.None };
    }

    public Ack Leave(LeaveGroup command)
    {
        var group = groups.LoadFor(command.Group, command.Member);
        var id = command.Member.Length > 0 ? command.Member : group.FindStatic(command.Instance)?.Id ?? "";
        if (group.IsFenced(id, command.Instance))
            return new Ack { Error = ErrorCode.FencedInstanceId };
        if (!IsKnown(group, id))
            return new Ack { Error = ErrorCode.UnknownMemberId };
        RemoveInvited(group, member => member.Id == id);
        group.Remove(member => member.Id == id);
        if (command.KeepsGroup && HasAdministration)
            group.KeepIfUnused();
        groups.Save(group);
        return new Ack();
    }

    /// <summary>Removes the members whose sessions have expired, and those that have held up a rebalance for too long.</summary>
    public Ack Check(CheckGroup command)
    {
        var (group, now) = (groups.Load(command.Group), tables.Now);
        var isOverdue = group.IsRebalancing && group.Row.Deadline <= now;
        RemoveInvited(group, member => member.ExpiresAt <= now);

        // A static member may be restarting, so it can miss a join. It keeps its partitions until its session expires.
        var endsJoins = isOverdue && group.Row.Phase == GroupPhase.PreparingRebalance;
        group.Remove(member => !member.IsWaiting && (member.ExpiresAt <= now || (endsJoins ? member.Instance.Length == 0 : isOverdue)));
        if (endsJoins && group.Row.Phase == GroupPhase.PreparingRebalance)
        {
            if (group.Row.Members.Any(static member => member.IsWaiting))
                group.StartGeneration();
            else
                group.RestartDeadline();
        }

        if (group.Row.KeptUntil <= now)
            group.Row.KeptUntil = 0;
        groups.Save(group, hasTimerFired: true);
        return new Ack();
    }

    private static bool IsKnown(ConsumerGroup group, string id) => group.Row.Members.Concat(group.Row.Invited).Any(one => one.Id == id);

    private static int SizeOf(JoinGroup command) =>
        BytesPerMember + Encoding.UTF8.GetByteCount(command.Instance) + command.Protocols.Max(static protocol => protocol.Data.Length);

    private static bool Differs(string stated, string actual) => stated.Length > 0 && stated != actual;

    /// <summary>Compares only protocols and topics. The other metadata, such as the owned partitions, changes at every restart.</summary>
    private static bool WantsSameAssignment(ConsumerGroup group, MemberState member, JoinGroup command)
    {
        if (command.ProtocolType != group.Row.ProtocolType || !member.Protocols.SequenceEqual(command.Protocols.Select(one => one.Name)))
            return false;
        return command.ProtocolType != ConsumerProtocol.Type
            || ConsumerProtocol.TopicsOf(group.DataOf(member.Id).Protocols).SetEquals(ConsumerProtocol.TopicsOf(command.Protocols));
    }

    private static void RemoveInvited(ConsumerGroup group, Func<MemberState, bool> isGone) =>
        group.Row.Invited.Where(isGone).ToList().ForEach(member => group.Row.Invited.Remove(member));

    private static void Rebalance(ConsumerGroup group, MemberState member, JoinGroup command)
    {
        RemoveInvited(group, invited => invited.Id == member.Id);
        if (group.Find(member.Id) is null)
            group.Row.Members.Add(member);
        member.Protocols.Clear();
        member.Protocols.AddRange(command.Protocols.Select(static protocol => protocol.Name));
        (member.Bytes, member.Instance, group.Row.ProtocolType) = (SizeOf(command), command.Instance, command.ProtocolType);
        group.Store(
            member.Id, new MemberRow { ClientId = command.ClientId, ClientHost = command.ClientHost, Protocols = { command.Protocols } });
        group.Enter(GroupPhase.PreparingRebalance);
        member.IsWaiting = true;
        group.StartGenerationIfAllJoined();
    }

    private static void Assign(ConsumerGroup group, SyncGroup command)
    {
        var assignments = command.Assignments.ToLookup(static one => one.Name, static one => one.Data, StringComparer.Ordinal);
        foreach (var member in group.Row.Members)
        {
            var data = group.DataOf(member.Id);
            data.Assignment = assignments[member.Id].FirstOrDefault(ByteString.Empty);
            group.Store(member.Id, data);
        }

        group.Enter(GroupPhase.Stable);
    }

    private string NewId(string clientId) =>
        $"{string.Concat(clientId.Where(static one => one is > ' ' and <= '~').Take(IdPrefixLength))}-{apply.NewGuid()}";

    private ErrorCode CheckJoin(ConsumerGroup group, JoinGroup command)
    {
        var (row, isNew) = (group.Row, command.Member.Length == 0);
        var id = group.FindStatic(command.Instance)?.Id ?? command.Member;
        var others = row.Members.Where(member => member.Id != id).ToList();
        if (!GroupTable.IsValidName(command.Group) || (command.Instance.Length > 0 && !GroupTable.IsValidName(command.Instance)))
            return ErrorCode.InvalidGroupId;
        if (command.SessionTimeoutMs is < Limits.MinSessionMs or > Limits.MaxSessionMs)
            return ErrorCode.InvalidSessionTimeout;
        if (!isNew && id != command.Member)
            return ErrorCode.FencedInstanceId;
        if (!isNew && !IsKnown(group, command.Member))
            return ErrorCode.UnknownMemberId;
        if (command.Protocols.Count > MaxProtocols || (others.Count > 0 && command.ProtocolType != row.ProtocolType)
            || !command.Protocols.Select(static protocol => protocol.Name).Append(command.ProtocolType).All(GroupTable.IsValidName)
            || !command.Protocols.Any(protocol => others.TrueForAll(member => member.Protocols.Contains(protocol.Name))))
            return ErrorCode.InconsistentGroupProtocol;
        var isFull = (isNew && others.Count + row.Invited.Count >= Limits.Members)
            || !groups.HasRoomFor(group.Name)
            || (row.CheckAt == 0 && tables.Head.ActiveGroups >= Limits.ActiveGroups)
            || others.Sum(static member => member.Bytes) + SizeOf(command) > Math.Max(command.MaxBytes, Limits.PageBytes);
        return isFull ? ErrorCode.GroupMaxSizeReached : ErrorCode.None;
    }
}
