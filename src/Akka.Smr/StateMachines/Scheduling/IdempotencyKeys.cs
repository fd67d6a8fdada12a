using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// Builds <see cref="StateMachines.EffectCall.Key"/>. External systems store these keys, so the format must never change.
/// </summary>
internal static class IdempotencyKeys
{
    /// <summary>Returns the prefix of the keys of the effects that a group starts. A recovery does not change it.</summary>
    public static string PrefixOf(GroupId group) => $"{group.Id:N}-{GroupEpochs.RestoreCount(group.Epoch)}";

    /// <summary>Returns an effect's key. An effect that was pending at a fork keeps the prefix of the group that started it.</summary>
    /// <param name="prefix">The prefix of the current group.</param>
    /// <param name="forks">The forks that have led to that group.</param>
    /// <param name="effectId">The effect.</param>
    public static string Of(string prefix, ForkHistory forks, WorkId effectId) =>
        $"{(forks.EarlierGroupAt(effectId.Index) is { } earlier ? PrefixOf(earlier) : prefix)}-{effectId}";

    /// <summary>Returns true for the key of an effect that the group has started before its last restore.</summary>
    public static bool PredatesRestore(string key, string prefix, ForkHistory forks) => forks.Forks.Any(
        fork => PrefixOf(fork.Earlier) is var earlier && earlier != prefix && key.StartsWith($"{earlier}-", StringComparison.Ordinal));
}
