using Akka.Actor;

namespace Akka.Smr.Model.Settings;

/// <summary>Validates the settings that members with empty storage need to find each other and bootstrap the group.</summary>
internal static class BootstrapValidator
{
    public static void Check(ExtendedActorSystem system, GroupSettings settings, ValidationErrors errors)
    {
        var own = system.Provider.DefaultAddress.ToString();
        var isAlone = settings.Members.Count == 1 && settings.Members[0].Address == own;
        errors.Require(
            system.Provider.DefaultAddress.Host is not null || isAlone, "members", settings.Members.Count,
            "with akka.actor.provider = local, this node must be the only member; set the provider to remote or cluster");
        errors.Require(
            settings.Members.Count == 0 || settings.BootstrapExpect == 0, "bootstrap-expect", settings.BootstrapExpect,
            "it cannot be combined with a list of members: set only one of the two");
        errors.Require(
            settings.BootstrapExpect == 0 || IsInCluster(system), "bootstrap-expect", settings.BootstrapExpect,
            "it requires Akka.Cluster: set akka.actor.provider = cluster, or list the members");
        errors.Require(
            settings.Members.Count <= Raft.Membership.Configuration.MaxVoters, "members", settings.Members.Count,
            $"a group can be bootstrapped with at most {Raft.Membership.Configuration.MaxVoters} members; more can be added as learners");
        var witnesses = settings.Members.Count(member => member.IsWitness);
        errors.Require(
            settings.Bootstrap == BootstrapMode.Join
                || (witnesses <= settings.Raft.MaxWitnesses && (witnesses == 0 || witnesses < (settings.Members.Count / 2) + 1)),
            "members", string.Join(", ", settings.Members.Where(member => member.IsWitness).Select(member => member.Name)),
            $"the number of witnesses must be at most raft.max-witnesses ({settings.Raft.MaxWitnesses}) and less than a quorum");
        var voters = settings.Bootstrap == BootstrapMode.Join
            ? Raft.Membership.Configuration.MaxVoters
            : Math.Max(settings.Members.Count, settings.BootstrapExpect);
        if (CommitQuorumValidator.ErrorOf(settings.CommitQuorum, voters, witnesses > 0, settings.Region.Length > 0) is { } error)
            errors.Require(false, "commit-quorum", settings.CommitQuorum, error);
        if (settings.Bootstrap == BootstrapMode.New)
            CheckOwnEntry(settings, own, errors);
    }

    /// <summary>Returns true if the actor system uses Akka.Cluster.</summary>
    public static bool IsInCluster(ExtendedActorSystem system) => system.HasExtension<Cluster.Cluster>();

    private static void CheckOwnEntry(GroupSettings settings, string own, ValidationErrors errors)
    {
        errors.Require(
            settings.Members.Count > 0 || settings.BootstrapExpect > 0, "members", "[]",
            "a group needs members: list them, as in [\"n1=akka.tcp://store@10.0.0.1:4051\"], or set bootstrap-expect, or bootstrap = join "
            + "for a node that is to be added");
        if (settings.Members.Count == 0)
            return;

        var listed = settings.Members.FirstOrDefault(member => member.Name == settings.NodeName);
        errors.Require(
            listed is not null, "members", string.Join(", ", settings.Members.Select(member => member.Name)),
            $"this node, {settings.NodeName} at {own}, is not in the list: correct the list or akka.smr.node-name, or set "
            + $"bootstrap = join");
        errors.Require(
            listed is null || listed.Address == own, "members", listed?.Address,
            $"this node, {settings.NodeName}, is at {own}: list exactly this address on all nodes, because Akka.Remote accepts no other "
            + $"address for this node");
    }
}
