using Akka.Actor;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Clients.Backups;

/// <summary>
/// The caller's steps in a cut, for a backup or a standby. A cut fixes the positions of several groups as if they had crashed at the same
/// moment, without relying on clocks. That moment is when the last leader has confirmed its pause, because no leader admits a command
/// between its pause and its cut.
/// </summary>
/// <param name="clock">Dates the cut.</param>
/// <param name="needsPause">False to cut a single group without a pause.</param>
internal sealed class CutSequence(ITimeProvider clock, bool needsPause)
{
    /// <summary>The step that every leader must complete now.</summary>
    public CutStep Step { get; private set; } = CutStep.Prepare;

    /// <summary>The time of the cut, once its last step has begun.</summary>
    public long UtcTicks { get; private set; } = clock.Now.UtcTicks;

    /// <summary>Called when all leaders have completed the step. Begins the next one, or returns false if the cut is complete.</summary>
    public bool MoveNext()
    {
        if (Step == CutStep.Cut)
            return false;
        (Step, UtcTicks) = (Step == CutStep.Prepare && needsPause ? CutStep.Pause : CutStep.Cut, clock.Now.UtcTicks);
        return true;
    }
}
