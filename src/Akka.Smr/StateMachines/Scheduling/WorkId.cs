using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>Which command has asked for something, and as its how manieth: the same on every replica, and never used twice in a group.</summary>
/// <param name="Index">Of the command's entry.</param>
/// <param name="Ordinal">Counts what the command has asked for, from 1.</param>
[ExtensionApi]
internal readonly record struct WorkId(long Index, int Ordinal) : IComparable<WorkId>
{
    public int CompareTo(WorkId other) => Index != other.Index ? Index.CompareTo(other.Index) : Ordinal.CompareTo(other.Ordinal);

    public override string ToString() => $"{Index}-{Ordinal}";
}
