using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Records;

/// <summary>An entry of a group's log on which another group relies: the start of a call to an aggregate, or its outcome.</summary>
/// <param name="Group">The shard or the replicated actor.</param>
/// <param name="IsActor">True for a replicated actor.</param>
/// <param name="Fork">The <see cref="ForkPoint.StartsAt"/> of the last fork before the entry; zero for none.</param>
/// <param name="Index">The entry's index; zero if it is unknown.</param>
[ExtensionApi]
internal sealed record GroupPosition(string Group, bool IsActor, long Fork, long Index);

/// <summary>A restore, recovery or promotion of a group.</summary>
/// <param name="Kept">The last index of the earlier log that it has kept.</param>
/// <param name="StartsAt">The index at which the new log begins, which no other fork shares.</param>
/// <param name="IsRestore">True for a restore from a backup.</param>
[ExtensionApi]
internal sealed record ForkPoint(long Kept, long StartsAt, bool IsRestore);
