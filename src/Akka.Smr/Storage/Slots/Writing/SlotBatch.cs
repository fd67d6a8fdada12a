using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>One transaction of a slot's writer.</summary>
/// <param name="From">The position that it must find.</param>
/// <param name="To">The position that it leaves.</param>
/// <param name="Changes">Its changes, in order.</param>
internal sealed record SlotBatch(long From, long To, IReadOnlyList<RowChange> Changes);
