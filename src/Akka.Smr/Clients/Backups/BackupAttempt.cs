using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Randomness;

namespace Akka.Smr.Clients.Backups;

/// <summary>
/// One attempt to back up one or more groups: it fixes their positions, then copies their data. Disposing it releases the replicas. A step
/// that fails throws <see cref="SmrRejectedException"/>.
/// </summary>
internal sealed class BackupAttempt : IDisposable
{
    private const int OpenAttempts = 3;

    private readonly ActorSystem _system;
    private readonly List<BackupSource> _sources;
    private readonly BackupOptions _options;
    private readonly CancellationToken _cancellationToken;
    private readonly TimeSpan _renewInterval;
    private readonly Guid _id;
    private readonly bool _isSegment;
    private TimeSpan _renewedAt;
    private long _utcTicks;

    public BackupAttempt(
        IReadOnlyList<SmrClient> groups, BackupOptions options, SegmentWriter? segment, CancellationToken cancellationToken)
    {
        (_system, _options, _cancellationToken) = (groups[0].System, options, cancellationToken);
        var random = RandomSource.For(_system, "backup");
        (_id, _renewInterval) = (random.NextGuid(), groups.Min(static group => group.BackupSettings.PinTimeout) / 4);
        var id = random.NextLong() | 1;
        _isSegment = segment is not null;
        _sources =
        [
            .. groups.Select(group => new BackupSource(group, id, !options.WithoutEvents, cancellationToken)
            {
                Archived = segment?.PositionOf(group.Group, _id),
            }),
        ];
    }

    public Guid Id => _id;

    public IReadOnlyList<BackupSource> Sources => _sources;

    /// <summary>Writes the backup of a single group.</summary>
    public static async Task<BackupInfo> OfGroup(
        SmrClient group, Stream destination, BackupOptions options, CancellationToken cancellationToken)
    {
        var (isConfirmed, asksLeader) = (true, false);
        for (var number = 1; ; number++)
        {
            using var attempt = new BackupAttempt([group], options, segment: null, cancellationToken);
            var source = attempt._sources[0];
            try
            {
                attempt.RecordStart();
                if (asksLeader)
                    await source.Take(CutStep.Prepare).ConfigureAwait(false);
                await source.Open(isConfirmed).ConfigureAwait(false);
            }
            catch (SmrRejectedException rejected) when (number < OpenAttempts)
            {
                // If the group has lost its majority, a backup of what one replica still has is better than none.
                isConfirmed &= rejected.Reason is not (SmrRejection.NoLeader or SmrRejection.NotPrimary) || options.RequireLeader;

                // This node's replica may be a witness or out of service. If the leader fails too, the last attempt gives the local cause.
                asksLeader = isConfirmed && number == 1 && rejected.Reason == SmrRejection.Unavailable;
                continue;
            }

            var manifest = new BackupManifest(UtcTicks: 0, Region: null, Plan: [], Groups: []);
            return await attempt.Write(destination, manifest).ConfigureAwait(false);
        }
    }

    /// <summary>Pins the data of all groups at one cut.</summary>
    public async Task CutTogether()
    {
        var cut = new CutSequence(_system.Scheduler, needsPause: !_isSegment || _sources.Count > 1);
        do
        {
            _renewedAt = _system.Scheduler.MonotonicClock;
            await Task.WhenAll(_sources.Select(source => source.Take(cut.Step))).ConfigureAwait(false);
        }
        while (cut.MoveNext());
        _utcTicks = cut.UtcTicks;
    }

    /// <summary>Copies the groups one after the other, and writes the manifest last.</summary>
    /// <param name="destination">The stream.</param>
    /// <param name="manifest">The manifest, without its time and its groups.</param>
    public async Task<BackupInfo> Write(Stream destination, BackupManifest manifest)
    {
        var writer = new BackupArchiveWriter(destination, _id, _cancellationToken) { IsSegment = _isSegment };
        var (total, done) = (_sources.Sum(static source => source.TotalBytes), 0L);
        var groups = new List<ManifestGroup>();
        foreach (var source in _sources)
        {
            OnCopied(0);
            groups.Add(await source.CopyTo(writer, OnCopied).ConfigureAwait(false));

            void OnCopied(int bytes)
            {
                done += bytes;
                _options.Progress?.Report(new BackupProgress(source.Group, done, Math.Max(done, total)));
                RenewIfDue();
            }
        }

        return await writer.Finish(manifest with { UtcTicks = _utcTicks, Groups = groups }).ConfigureAwait(false);
    }

    public void Dispose() => _sources.ForEach(static source => source.Release());

    private void RecordStart() => (_utcTicks, _renewedAt) = (_system.Scheduler.Now.UtcTicks, _system.Scheduler.MonotonicClock);

    /// <summary>Keeps the data of the groups that wait for their turn.</summary>
    private void RenewIfDue()
    {
        var now = _system.Scheduler.MonotonicClock;
        if (now - _renewedAt < _renewInterval)
            return;
        _renewedAt = now;
        _sources.ForEach(static source => source.Renew());
    }
}
