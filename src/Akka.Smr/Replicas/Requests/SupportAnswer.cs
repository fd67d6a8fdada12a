using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Replicas;

/// <summary>One member's answer about a <see cref="CommandSignature"/>, and when to ask again.</summary>
internal sealed class SupportAnswer
{
    private const int TimeoutsInPause = 5;

    // An objection holds for this long after the contact with its member was lost.
    private static readonly TimeSpan RestartTime = TimeSpan.FromMinutes(1);

    private TimeSpan _askAgainAt;
    private TimeSpan? _awaitedUntil;
    private TimeSpan? _outdatedSince;

    /// <summary>The reason why the member cannot run the commands; empty if it can, null if that is unknown.</summary>
    public string? Objection { get; private set; }

    /// <inheritdoc cref="CommandSupportResponse.Missing" />
    public IReadOnlyList<string> Missing { get; private set; } = [];

    private bool IsFinal => Objection is "" && Missing.Count == 0;

    public void Record(CommandSupportResponse answer)
    {
        if (answer.IsStarting)
        {
            _awaitedUntil = TimeSpan.Zero;
            return;
        }

        (Objection, _outdatedSince, _awaitedUntil) = (answer.Objection, null, null);
        if (Objection is "")
            Missing = answer.Missing;
    }

    /// <summary>Marks the answer as outdated, because the member may return with another version.</summary>
    public void MarkOutdated(TimeSpan now) => _outdatedSince ??= now;

    /// <summary>
    /// Ages the answer, and returns true if a new one is worth waiting for: the first, or the first after a possible version change. The
    /// leader waits once each time that the member becomes reachable, and after each pause in the questions.
    /// </summary>
    public bool UpdateWait(bool isSilent, TimeSpan now, TimeSpan timeout)
    {
        if (Objection is { Length: > 0 } && now - _outdatedSince >= RestartTime)
            (Objection, _awaitedUntil) = (null, null);
        if (now - _askAgainAt >= TimeoutsInPause * timeout)
            _awaitedUntil = null;
        if (isSilent)
        {
            MarkOutdated(now);
            _awaitedUntil = null;
        }
        else if (_awaitedUntil is null && !IsFinal && (Objection is null || _outdatedSince is not null))
        {
            (_askAgainAt, _awaitedUntil) = (now, now + timeout);
        }

        return now < _awaitedUntil;
    }

    /// <summary>Returns true if the member should be asked now. One that objects is asked repeatedly, as it may be upgraded.</summary>
    public bool TryStartQuestion(TimeSpan now, TimeSpan timeout)
    {
        if (IsFinal || now < _askAgainAt)
            return false;
        _askAgainAt = now + timeout;
        return true;
    }
}
