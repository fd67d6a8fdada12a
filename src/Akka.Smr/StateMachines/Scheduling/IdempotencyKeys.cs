using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>How <see cref="StateMachines.EffectCall.Key"/> is made. Other systems keep these keys, so it never changes.</summary>
[ExtensionApi]
internal static class IdempotencyKeys
{
    /// <summary>What all keys of a group begin with.</summary>
    public static string PrefixOf(GroupId group) => $"{group.Id:N}-{group.Epoch}";

    public static string Of(string prefix, WorkId call) => $"{prefix}-{call}";
}
