namespace Akka.Smr.Runtime.Timers;

/// <summary>Marks the scheduler of a simulated node, which has virtual time and one thread.</summary>
internal interface ISimulatedScheduler;
