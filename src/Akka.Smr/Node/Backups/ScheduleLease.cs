using System.Globalization;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Takes the place of a schedule's file lock in an object store. The holder keeps a small object that is named after a recent time. The
/// lease only avoids duplicate backups, so a wrong clock or a missed renewal loses no data.
/// </summary>
internal sealed class ScheduleLease(IBackupStore store, string name, IScheduler clock) : IAsyncDisposable
{
    private const int ExpirySeconds = 120;
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(30);

    private readonly string _prefix = $"{name}.lock-";
    private readonly byte[] _holder = RandomNumberGenerator.GetBytes(16);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _holding = Task.CompletedTask;

    private long Now => clock.Now.ToUnixTimeSeconds();

    /// <summary>Returns null if another node holds the lease, or asks for it at the same time.</summary>
    public async Task<IAsyncDisposable?> TryAcquire()
    {
        if (Markers().Exists(static marker => marker.IsValid) || await TryMark().ConfigureAwait(false) is not { } own)
            return null;

        // Of two nodes that have both written a marker, at least one sees the other's.
        var others = Markers().FindAll(marker => marker.Name != own);
        if (others.Exists(static marker => marker.IsValid))
        {
            TryDelete(own);
            return null;
        }

        // Without conditional writes, several nodes can have written the marker of one second.
        if (!IsOwn(own))
            return null;
        others.ForEach(expired => TryDelete(expired.Name));
        _holding = Hold(own);
        return this;
    }

    public ValueTask DisposeAsync()
    {
        _released.TrySetResult();
        return new ValueTask(_holding);
    }

    private async Task Hold(string marker)
    {
        while (await Task.WhenAny(_released.Task, NextRenewal()).ConfigureAwait(false) != _released.Task)
        {
            try
            {
                if (await TryMark().ConfigureAwait(false) is not { } next)
                    continue;
                TryDelete(marker);
                marker = next;
            }
            catch (IOException)
            {
                // The next renewal is still in time. If the store stays unavailable, the backup reports that.
            }
        }

        TryDelete(marker);
    }

    private Task NextRenewal()
    {
        var due = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        clock.Advanced.ScheduleOnce(RenewalInterval, () => due.TrySetResult());
        return due.Task;
    }

    private async Task<string?> TryMark()
    {
        var marker = _prefix + Now.ToString(CultureInfo.InvariantCulture);
        return await store.Create(marker, overwrite: false, Fill, default).ConfigureAwait(false) ? marker : null;

        Task Fill(Stream stream) => stream.WriteAsync(_holder).AsTask();
    }

    private bool IsOwn(string marker)
    {
        try
        {
            using var stream = store.OpenRead(marker);
            var holder = new byte[_holder.Length];
            return holder.AsSpan(0, stream.ReadAtLeast(holder, holder.Length, throwOnEndOfStream: false)).SequenceEqual(_holder);
        }
        catch (IOException failure)
        {
            // A duplicate backup is better than none.
            return failure is not FileNotFoundException;
        }
    }

    private List<(string Name, bool IsValid)> Markers()
    {
        var markers = new List<(string, bool)>();
        foreach (var marker in store.List(_prefix))
        {
            if (long.TryParse(marker.AsSpan(_prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var time))
                markers.Add((marker, Math.Abs(Now - time) < ExpirySeconds));
        }

        return markers;
    }

    private void TryDelete(string marker)
    {
        try
        {
            store.Delete(marker);
        }
        catch (IOException)
        {
            // The marker expires.
        }
    }
}
