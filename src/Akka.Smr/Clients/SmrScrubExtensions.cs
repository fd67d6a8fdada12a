using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr;

/// <summary>Runs a scrub now, without waiting for the setting <c>scrub-interval</c>.</summary>
public static class SmrScrubExtensions
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Makes a replica read all its stored data, and repair what is corrupt.</summary>
    /// <param name="client">The group's client.</param>
    /// <param name="member">One of <see cref="GroupStatus.Members"/>; null for the replica of <see cref="SmrClient.Status"/>.</param>
    /// <param name="progress">Receives the progress several times a second.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>. The scrub continues.</param>
    /// <returns>
    /// The status after the scrub. The data is intact if <see cref="SmrStorageStatus.Repair"/>, <see cref="SmrStorageStatus.Corruption"/>
    /// and <see cref="SmrScrubStatus.Failure"/> are null.
    /// </returns>
    /// <exception cref="SmrRejectedException">The replica does not answer, does not run, or has an outdated version.</exception>
    public static async Task<SmrStorageStatus> Scrub(
        this SmrClient client,
        GroupMember? member = null,
        IProgress<SmrScrubStatus>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        if (member is null)
        {
            // Without a replica on this node, each request could otherwise reach another one.
            var nearest = await client.Status(cancellationToken).ConfigureAwait(false);
            member = nearest.Members.FirstOrDefault(listed => listed.Name == nearest.Node);
        }

        for (var number = 0L; ; await new TaskClock(client.System).Delay(PollInterval, cancellationToken).ConfigureAwait(false))
        {
            var storage = await client.PollScrub(member?.Address, number, skipsFolder: false, cancellationToken).ConfigureAwait(false);
            number = storage.Scrub!.Number;
            progress?.Report(storage.Scrub);
            if (!storage.Scrub.IsRunning)
                return storage;
        }
    }

    /// <summary>Reports on the scrub with a number, or starts one if the number is zero. The result always has a scrub.</summary>
    internal static async Task<SmrStorageStatus> PollScrub(
        this SmrClient client, string? address, long number, bool skipsFolder, CancellationToken cancellationToken)
    {
        if (number == 0)
            number = 1 + ((await Ask(GetStatus.Instance).ConfigureAwait(false)).Storage?.Scrub?.Number ?? 0);
        var status = await Ask(new GetStatus { Scrub = number, SkipsFolder = skipsFolder }).ConfigureAwait(false);
        if (status.Storage?.Scrub?.Number >= number)
            return status.Storage;

        var reason = FeatureLevels.IsOutdated(status)
            ? FeatureLevels.DescribeOutdated(status.Node)
            : status.Fault ?? "It is starting or repairing its storage. Try again when it is healthy.";
        throw new SmrRejectedException(SmrRejection.Unavailable, $"Cannot scrub {status.Group} on {status.Node}. {reason}");

        async Task<GroupStatus> Ask(GetStatus request) =>
            (await client.Calls.AdminQuery<StatusReport>(request, cancellationToken, address).ConfigureAwait(false)).Status;
    }
}
