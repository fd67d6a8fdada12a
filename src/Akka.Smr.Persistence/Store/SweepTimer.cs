using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Persistence.Store;

/// <summary>Schedules the command <see cref="Sweep"/>, which removes and stores rows in steps that do not hold up other commands.</summary>
internal sealed class SweepTimer(ReplicatedTimers timers)
{
    /// <summary>The maximum number of events, or of parts, that one command removes.</summary>
    public const int Rows = 256;

    public static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(10);

    private const string Key = "sweep";

    public void StartUnlessActive()
    {
        if (!timers.IsTimerActive(Key))
            Start();
    }

    public void Start() => timers.StartSingleTimer(Key, new Sweep(), Delay);
}
