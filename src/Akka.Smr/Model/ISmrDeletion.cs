using System.Diagnostics.CodeAnalysis;

namespace Akka.Smr;

/// <summary>
/// Marks a command that makes the state smaller. A group or shard still accepts it if its heap is nearly full, or if its disks have only
/// the setting <c>disk-reserve</c> left. It then takes a snapshot to free the space.
/// </summary>
[SuppressMessage("Design", "CA1040", Justification = "Akka.NET marks messages with interfaces.")]
public interface ISmrDeletion;
