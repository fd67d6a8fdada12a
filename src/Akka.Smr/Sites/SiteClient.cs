using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites;
using Akka.Smr.Sites.Core;

namespace Akka.Smr;

/// <summary>
/// The operator's interface to a deployment with a primary and a standby site. Each call covers all groups and regions of the site. A call
/// that fails or is interrupted can be repeated through any node of the same site. All members are thread-safe.
/// </summary>
public sealed class SiteClient
{
    private readonly SiteContext _context;
    private readonly Func<IProgress<string>?, CancellationToken, SiteCalls>? _calls;
    private long _lastCall;

    internal SiteClient(ActorSystem system, Func<IProgress<string>?, CancellationToken, SiteCalls>? calls) =>
        (_context, _calls) = (SiteContext.Of(system), calls);

    /// <summary>The settings of the sites.</summary>
    public SiteSettings Settings => _context.Settings;

    /// <summary>The role of this node's site, as this node knows it now.</summary>
    public SiteRole Role => _context.View.Role;

    /// <summary>
    /// Asks the nodes of both sites for their roles and for the standby's lag. It waits <c>timeout</c> for nodes that are down.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="SmrRejectedException">No site is configured, or this node does not know its role yet.</exception>
    public async Task<SiteStatus> Status(CancellationToken cancellationToken = default) =>
        await Calls(null, cancellationToken).Status().ConfigureAwait(false);

    /// <summary>Describes what <see cref="Promote"/> would keep and may lose. It changes nothing.</summary>
    /// <inheritdoc cref="Status" />
    public Task<PromotionPlan> InspectPromotion(CancellationToken cancellationToken = default) =>
        Run<PromotionPlan>(new SiteCommand.InspectPromotion(), null, cancellationToken);

    /// <summary>
    /// Makes this site the primary after the other site was lost. <b>Commands after the standby's last consistent cut are lost.</b> The
    /// other site halts when it learns of the promotion. Timers and effects stay suspended until <see cref="Resume"/>.
    /// </summary>
    /// <remarks>
    /// With the operator's confirmation, it also lets an empty site with <c>bootstrap-alone</c> start from backups. It lets a primary
    /// continue that has restarted without its standby, or has lost both sites that could grant its lease.
    /// </remarks>
    /// <param name="options">The operator's confirmations.</param>
    /// <param name="progress">Receives a sentence for each step.</param>
    /// <param name="cancellationToken">Stops the call with an <see cref="OperationCanceledException"/>. It undoes nothing.</param>
    /// <exception cref="SmrRejectedException">The site cannot be promoted now, or a confirmation is missing.</exception>
    public Task<PromotionReport> Promote(
        PromotionOptions options, IProgress<string>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegative(options.Revision);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Revision, RecoveryOptions.MaxRevision);
        return Run<PromotionReport>(new SiteCommand.Promote(options), progress, cancellationToken);
    }

    /// <summary>Resumes the timers and effects of all groups and regions after a promotion.</summary>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="SmrRejectedException">This site is not the primary, or a group has not answered.</exception>
    public Task Resume(CancellationToken cancellationToken = default) => Calls(null, cancellationToken).Resume();

    /// <summary>
    /// Makes this standby the primary, and the primary the standby. Both sites must be running. Nothing is lost. Neither site takes
    /// commands while the groups move.
    /// </summary>
    /// <param name="progress">Receives a sentence for each step.</param>
    /// <param name="cancellationToken">Stops the call with an <see cref="OperationCanceledException"/>. It undoes nothing.</param>
    /// <exception cref="SmrRejectedException">The switch-over is not possible now.</exception>
    public Task SwitchOver(IProgress<string>? progress = null, CancellationToken cancellationToken = default) =>
        Run<object?>(new SiteCommand.SwitchOver(), progress, cancellationToken);

    /// <summary>
    /// Makes this site follow the primary again: after the other site was promoted, or after a recovery at the primary has lost commands
    /// that this standby has. <b>The commands that only this site has are discarded.</b>
    /// </summary>
    /// <param name="discardLostCommands">The operator's confirmation. It must be true.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="SmrRejectedException">
    /// The confirmation is missing, the primary does not answer, or a node could follow it only after a wipe.
    /// </exception>
    public Task Rejoin(bool discardLostCommands, CancellationToken cancellationToken = default) =>
        Run<object?>(new SiteCommand.Rejoin(discardLostCommands), null, cancellationToken);

    private Task<T> Run<T>(SiteCommand command, IProgress<string>? progress, CancellationToken cancellationToken) =>
        new CallRunner(Calls(progress, cancellationToken), Interlocked.Increment(ref _lastCall)).Run<T>(command);

    private SiteCalls Calls(IProgress<string>? progress, CancellationToken cancellationToken) =>
        _calls?.Invoke(progress, cancellationToken) ?? throw new SmrRejectedException(
            SmrRejection.InvalidChange, "This node belongs to no site. Set akka.smr.site on the nodes of both sites.");
}
