using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Fills in the group settings that depend on the node: its name, its address and the limits that follow from its frame size.
/// </summary>
internal static class NodeSettingsResolver
{
    /// <summary>The maximum command size without remoting.</summary>
    private const int LocalCommandBytes = 1 << 20;

    /// <summary>Fills in unset values. Does not validate: invalid values pass through unchanged.</summary>
    public static GroupSettings Complete(ExtendedActorSystem system, GroupSettings asked, bool hostsReplica)
    {
        var own = system.Provider.DefaultAddress;
        IReadOnlyList<MemberAddress> members = [.. asked.Members.Select(member => member with { Address = NodeAddress.Spell(member.Address) })];
        if (hostsReplica && members.Count == 0 && asked.BootstrapExpect == 0 && own.Host is null)
            members = [new MemberAddress(asked.NodeName.Length > 0 ? asked.NodeName : MemberList.NameOf(own), own.ToString())];
        if (asked.NodeName.Length > 0 && !members.Any(member => member.Name == asked.NodeName))
            members = [.. members.Select(member => IsOwnNameless(member) ? member with { Name = asked.NodeName } : member)];

        var nodeName = asked.NodeName.Length > 0
            ? asked.NodeName
            : members.FirstOrDefault(member => member.Address == own.ToString())?.Name ?? MemberList.NameOf(own);
        var maxCommandBytes = asked.MaxCommandBytes > 0 ? asked.MaxCommandBytes : LargestCommand(system, asked);
        return asked with
        {
            Members = members,
            NodeName = nodeName,
            MaxCommandBytes = maxCommandBytes,
            Raft = asked.Raft with { MaxCommandBytes = FrameBudget.WithSession(maxCommandBytes, asked.Sessions) },
        };

        // In a list of bare addresses, each node supplies its own name.
        bool IsOwnNameless(MemberAddress line) => line.Address == own.ToString() && MemberList.IsNameless(line);
    }

    private static int LargestCommand(ExtendedActorSystem system, GroupSettings settings) =>
        FrameBudget.Of(system) is { } frame ? frame.LargestCommand(settings.Sessions) : LocalCommandBytes;
}
