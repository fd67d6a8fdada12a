using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>A fault injected by a <see cref="SimulatedDisk"/>.</summary>
internal sealed class SimulatedFaultException(Fault fault)
    : IOException($"The simulated disk refuses: {fault}.", fault == Fault.Full ? DiskErrors.NoSpace : DiskErrors.InputOutput)
{
    public Fault Fault { get; } = fault;
}
