using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Checks after a pause that a database server still has the last acknowledged record. A failover to a lagging standby fails no write if
/// the pool has replaced its connections meanwhile. The next record would then follow a gap, which only a restart would find.
/// </summary>
internal sealed class JournalTailCheck
{
    // A failover takes longer than this, so a busy journal needs no check.
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(2);

    private readonly IScheduler _clock;
    private readonly RecordReader _reader;
    private readonly Action<JournalFailed> _fail;
    private TimeSpan _confirmedAt;
    private Action? _then;
    private bool _isFound;

    /// <param name="id">The persistence id of the records.</param>
    /// <param name="settings">The group's settings.</param>
    /// <param name="context">The context of the records' actor.</param>
    /// <param name="timers">Its timers.</param>
    /// <param name="journal">The journal.</param>
    /// <param name="fail">Ends the incarnation. The next one reads the journal, and names what is missing.</param>
    public JournalTailCheck(
        string id, GroupSettings settings, IActorContext context, ActorTimers timers, IActorRef journal, Action<JournalFailed> fail)
    {
        _clock = context.System.Scheduler;
        _confirmedAt = _clock.MonotonicClock;
        _fail = fail;
        _reader = new RecordReader(id, settings, context, timers, journal, _ => _isFound = true, OnRead);
    }

    /// <summary>Returns true for a journal on a database server.</summary>
    public static bool AppliesTo(ActorSystem system, string journal) =>
        ConfigCache.Get(system, (typeof(JournalTailCheck), journal), config => IsOnServer(config, journal));

    /// <summary>Continues if the journal has this event, which is read only if the database has confirmed nothing for a while.</summary>
    public void Require(long sequenceNr, Action then)
    {
        if (sequenceNr == 0 || _clock.MonotonicClock - _confirmedAt < MinPause)
        {
            _confirmedAt = _clock.MonotonicClock;
            then();
            return;
        }

        _then = then;
        _isFound = false;
        _reader.ReadOne(sequenceNr);
    }

    /// <summary>Returns true if the message belongs to a running check.</summary>
    public bool TryHandle(object message) => _then is not null && _reader.TryHandle(message);

    private static bool IsOnServer(Config config, string journal)
    {
        var provider = $"{config.GetString($"{journal}.provider-name", "")} {config.GetString($"{journal}.class", "")}";
        var isInDatabase = config.HasPath($"{journal}.connection-string") || SqlPlugins.Includes(config, journal);
        return config.GetBoolean($"{journal}.{FollowModes.SharedKey}")
            || (isInDatabase && !provider.Contains("SQLite", StringComparison.OrdinalIgnoreCase));
    }

    private void OnRead(Exception? failure)
    {
        var then = _then!;
        _then = null;
        _confirmedAt = _clock.MonotonicClock;
        if (failure is not null)
            _fail(JournalFailed.Of(failure, $"The last record cannot be read: {failure.Message}"));
        else if (!_isFound)
            _fail(new JournalFailed("The database no longer has the last acknowledged record."));
        else
            then();
    }
}
