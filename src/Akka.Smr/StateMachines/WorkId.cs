using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Identifies a timer or effect by the command that created it and its ordinal within that command. An id is the same on every replica and
/// is never reused in a group.
/// </summary>
/// <param name="Index">The log index of the command.</param>
/// <param name="Ordinal">The position among the timers and effects that the command created, starting at 1.</param>
[ExtensionApi]
internal readonly record struct WorkId(long Index, int Ordinal) : IComparable<WorkId>
{
    public int CompareTo(WorkId other) => Index != other.Index ? Index.CompareTo(other.Index) : Ordinal.CompareTo(other.Ordinal);

    public override string ToString() => $"{Index}-{Ordinal}";
}
