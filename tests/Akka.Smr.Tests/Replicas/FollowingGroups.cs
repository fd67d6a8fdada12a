namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Builds the statuses of a group of three that follows the cluster. Each word describes a member. They are named n1, n2 and so on, each
/// runs at the address of its name, and n1 leads unless it is "alone".
/// </summary>
internal static class FollowingGroups
{
    public static List<GroupStatus> Statuses(string group, FollowMode mode = FollowMode.Moves)
    {
        var written = group.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static (word, i) => (Name: $"n{i + 1}", Word: word))
            .ToList();
        var members = written.ConvertAll(static one => new GroupMember(one.Name, one.Name, one.Word == "learner" ? "learner" : "voter"));
        var slots = written.Select(static (one, i) => new SlotStatus(i + 1, one.Name, one.Word == "vacant" ? null : one.Name));
        var following = new FollowStatus(mode, 3) { Slots = mode == FollowMode.Slots ? [.. slots] : [] };
        return
        [
            .. written.Where(static one => one.Word is not ("down" or "vacant")).Select(one => With(one.Word, new GroupStatus
            {
                Group = "g",
                Node = one.Name,
                Role = one.Name == "n1" ? "Leader" : "Follower",
                Leader = "n1",
                Members = members,
                IsHealthy = true,
                Following = following,
                SupportedFeatureLevel = FeatureLevels.Newest,
                LaggingMembers = [.. written.Where(static each => each.Word is "lagging" or "learner").Select(static each => each.Name)],
            })),
        ];
    }

    private static GroupStatus With(string word, GroupStatus status) => word switch
    {
        "ok" or "lagging" or "learner" => status,
        "alone" => status with { Role = "Follower", Leader = null },
        "leaving" => status with { Following = status.Following! with { IsLeaving = true } },
        "plain" => status with { Following = null },
        "smaller" => status with { Following = status.Following! with { Size = 2 } },
        "replaying" => status with { IsReplaying = true },
        "fetching" => status with { MissingEvents = 5 },
        "failed" => status with { Role = "Stopped", IsHealthy = false, Fault = "Bug", FaultKind = ReplicaFault.MachineFailed },
        "failed-leaving" => With("leaving", With("failed", status)),
        "diverged" => status with { IsHealthy = false, Fault = "Bug", FaultKind = ReplicaFault.Diverged },
        "resting" => status with { Role = "Resting", IsHealthy = false, Fault = "Disk", FaultKind = ReplicaFault.DiskFault },
        _ => throw new ArgumentException($"Unknown condition: {word}", nameof(word)),
    };
}
