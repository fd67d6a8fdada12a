using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// Builds <see cref="StateMachines.EffectCall.Key"/>. External systems store these keys, so the format must never change.
/// </summary>
[ExtensionApi]
internal static class IdempotencyKeys
{
    /// <summary>Returns the prefix that all keys of a group share. A recovery does not change it.</summary>
    public static string PrefixOf(GroupId group) => $"{group.Id:N}-{GroupEpochs.RestoreCount(group.Epoch)}";

    public static string Of(string prefix, WorkId effectId) => $"{prefix}-{effectId}";
}
