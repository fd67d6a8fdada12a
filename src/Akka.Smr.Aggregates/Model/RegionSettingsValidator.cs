using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Aggregates.Model;

/// <summary>Validates a region's settings.</summary>
internal static class RegionSettingsValidator
{
    private const int MaxNameLength = 48;
    private const int MaxNodes = 1000;

    /// <summary>Throws <see cref="ConfigurationException"/> if the name is not a valid region name.</summary>
    public static void CheckName(string name)
    {
        var isName = name is { Length: > 0 and <= MaxNameLength } && char.IsAsciiLetterOrDigit(name[0])
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        if (!isName)
            throw new ConfigurationException(
                $"\"{name}\" can't be a region's name: use 1 to {MaxNameLength} letters, digits, '-' and '_', starting with a letter "
                + $"or a digit.");
    }

    /// <summary>Throws a <see cref="ConfigurationException"/> that names every invalid key.</summary>
    /// <param name="settings">The resolved settings.</param>
    /// <param name="isInCluster">True if the actor system is part of a cluster.</param>
    public static void Check(RegionSettings settings, bool isInCluster)
    {
        CheckName(settings.Name);
        var path = $"akka.smr.regions.{settings.Name}";
        var errors = new ValidationErrors(path);
        errors.Require(
            settings.Members.Count <= MaxNodes,
            "members",
            settings.Members.Count,
            $"at most {MaxNodes} nodes can bootstrap a region; more can join later");
        errors.Require(
            settings.Members.Select(static member => member.Name).Distinct(StringComparer.Ordinal).Count() == settings.Members.Count,
            "members",
            string.Join(", ", settings.Members.Select(static member => member.Name)), "node names must be unique");
        errors.Require(
            settings.Members.All(static member => !member.IsWitness && member.Priority == 0 && Address.TryParse(member.Address, out _)),
            "members",
            string.Join(", ", settings.Members.Select(static member => member.Address)),
            "each entry must be a node's name and address; witnesses and priorities are not supported");
        errors.Require(
            settings.Group.CommitQuorum == 0, "group.commit-quorum", settings.Group.CommitQuorum,
            "a region places and drains its replicas by majorities: set it to 0, or set commit-quorum only under akka.smr.groups");
        errors.Between("expect-nodes", settings.ExpectNodes, 0, MaxNodes);
        errors.Require(
            settings.Members.Count > 0 || settings.ExpectNodes > 0, "members", "[]",
            "a region needs nodes: list them, as in [\"n1=akka.tcp://shop@10.0.0.1:4051\"], or set expect-nodes");
        errors.Require(
            settings.Members.Count == 0 || settings.ExpectNodes == 0,
            "expect-nodes",
            settings.ExpectNodes,
            "members is also set; set only one of the two");
        errors.Require(
            !settings.Group.FollowCluster || settings.Members.Count == 0,
            "group.follow-cluster",
            "on",
            "it needs a size instead of a member list: remove members, and set expect-nodes to the number of nodes");
        errors.Require(
            settings.ExpectNodes == 0 || isInCluster,
            "expect-nodes",
            settings.ExpectNodes,
            "it counts nodes of the cluster: set akka.actor.provider = cluster, or list the members");
        errors.Require(
            settings.Role.Length == 0 || isInCluster,
            "role",
            settings.Role,
            "only nodes of a cluster have roles: set akka.actor.provider = cluster, or leave it out");
        errors.Between("shards", settings.Shards, 0, Slices.Count);
        errors.Between("replicas", settings.Replicas, 1, Raft.Membership.Configuration.MaxVoters);
        errors.Between("moves-at-once", settings.MovesAtOnce, 1, 64);
        errors.Between("beacon-interval", settings.BeaconInterval, TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(60));
        errors.Between("away-after", settings.AwayAfter, 3 * settings.BeaconInterval, TimeSpan.FromHours(1));
        errors.Require(
            settings.ReplaceAfter > settings.AwayAfter && settings.ReplaceAfter <= TimeSpan.FromDays(30), "replace-after",
            settings.ReplaceAfter,
            $"it must exceed away-after, {ValidationErrors.Show(settings.AwayAfter)}, and be at most 30 d");
        errors.Between("erase-after", settings.EraseAfter, TimeSpan.Zero, TimeSpan.FromDays(30));
        errors.Between("awake-aggregates", settings.AwakeAggregates, 0, 10_000_000);
        errors.Require(Enum.IsDefined(settings.State), "state", settings.State, "it must be memory or disk");
        errors.Require(
            settings.PastStates == TimeSpan.Zero
            || (settings.PastStates >= TimeSpan.FromSeconds(1) && settings.PastStates <= TimeSpan.FromDays(1)),
            "past-states", settings.PastStates, "it must be between 1 s and 1 d, or 0 s to keep no past states");
        errors.Between("max-past-state-bytes", settings.MaxPastStateBytes, 1024, 1L << 40);
        errors.Between("growth.weigh-interval", settings.Growth.WeighInterval, TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1));
        errors.Between("growth.split-above-bytes", settings.Growth.SplitAboveBytes, 0, 1L << 40);
        errors.Between("growth.split-above-commands", settings.Growth.SplitAboveCommands, 0, 100_000_000);
        errors.Between("growth.merge-after", settings.Growth.MergeAfter, TimeSpan.Zero, TimeSpan.FromDays(30));
        errors.Between("growth.max-shards", settings.Growth.MaxShards, 1, Slices.Count);
        errors.Between("growth.min-shards", settings.Growth.MinShards, 0, settings.Growth.MaxShards);
        errors.Between("transactions.lock-timeout", settings.Transactions.LockTimeout, TimeSpan.Zero, TransactionSettings.Limit);
        errors.Between("transactions.commit-wait", settings.Transactions.CommitWait, TimeSpan.Zero, TransactionSettings.Limit);
        errors.Throw();
        RegionSections.CheckGroups(settings.Name, settings.Group);
    }
}
