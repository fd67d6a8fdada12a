using Akka.Actor;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>Reads and verifies data. The callback gets what is wrong with it, or null.</summary>
internal delegate void CheckedRead(Action<string?> done);

/// <summary>
/// Tells corrupt data from an outage, without knowing a plugin's exceptions. A running replica has written or read its data itself. So that
/// data is corrupt if three reads fail, although the plugin answers another read after each. Those answers reset its circuit breaker.
/// </summary>
/// <param name="probe">Reads a persistence id that has no data.</param>
/// <param name="scrub">The actor that gets the failure after an outage.</param>
internal sealed class ConfirmedReads(CheckedRead probe, IActorRef scrub)
{
    /// <summary>Reports the defect, or null. After an outage, it ends the current check instead.</summary>
    public void Run(CheckedRead read, Action<string?> done, int attempts = 3) => read(defect =>
    {
        if (defect is null)
        {
            done(null);
            return;
        }

        probe(outage =>
        {
            if (outage is not null)
                scrub.Tell(new ScrubStep(0) { Failure = $"The storage cannot be read: {FirstSentenceOf(outage)}" }, scrub);
            else if (attempts > 1)
                Run(read, done, attempts - 1);
            else
                done(FirstSentenceOf(defect));
        });
    });

    // A plugin's further sentences advise an operator, and do not apply to a replica that repairs itself.
    private static string FirstSentenceOf(string text) => $"{text.Split(". ")[0].TrimEnd('.')}.";
}
