using System.Diagnostics.CodeAnalysis;

namespace Akka.Smr;

/// <summary>
/// Marks a command that makes the state smaller. A group or shard whose disks have only the setting <c>disk-reserve</c> left still
/// accepts it, and then takes a snapshot to free the space.
/// </summary>
[SuppressMessage("Design", "CA1040", Justification = "Akka.NET marks messages with interfaces.")]
public interface ISmrDeletion;
