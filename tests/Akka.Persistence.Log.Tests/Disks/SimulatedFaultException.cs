namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>A fault injected by a <see cref="SimulatedDisk"/>.</summary>
internal sealed class SimulatedFaultException(Fault fault) : IOException($"The simulated disk refuses: {fault}.")
{
    public Fault Fault { get; } = fault;
}
