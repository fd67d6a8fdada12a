using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Sites;

/// <summary>A component that owns a changing set of groups, such as a region. Its methods are idempotent, and throw if they fail.</summary>
[ExtensionApi]
internal interface ISiteParticipant
{
    /// <summary>
    /// At the primary: returns the groups that can have data, from a linearizable read. A cut counts only if the version is the same
    /// before and after it. It must also work in the role <see cref="SiteRole.HandingOver"/>.
    /// </summary>
    Task<SiteScope> Describe(CancellationToken cancellationToken);

    /// <summary>
    /// At the primary, before a switch-over: stops all changes of the groups and their members until <see cref="Adopt"/> or
    /// <see cref="Release"/>.
    /// </summary>
    Task Prepare(CancellationToken cancellationToken);

    /// <summary>At the primary: undoes a <see cref="Prepare"/>, because the switch-over has not begun.</summary>
    Task Release(CancellationToken cancellationToken);

    /// <summary>At a site that has just become the primary: returns the component to service on that site's nodes.</summary>
    /// <param name="members">The members that each of its groups now has, by group name.</param>
    /// <param name="options">The operator's choices.</param>
    /// <param name="progress">Receives a sentence for each step.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    Task Adopt(
        IReadOnlyDictionary<string, IReadOnlyList<MemberAddress>> members, PromotionOptions options, IProgress<string>? progress,
        CancellationToken cancellationToken);

    /// <summary>Resumes the timers and effects that a promotion has suspended.</summary>
    Task Resume(CancellationToken cancellationToken);
}

/// <summary>The groups of an <see cref="ISiteParticipant"/>.</summary>
/// <param name="Version">Changes whenever the set of groups does.</param>
/// <param name="Groups">The groups.</param>
[ExtensionApi]
internal sealed record SiteScope(long Version, IReadOnlyList<ScopedGroup> Groups);

/// <summary>One group of a <see cref="SiteScope"/>.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Addresses">The addresses of its members.</param>
[ExtensionApi]
internal sealed record ScopedGroup(string Name, IReadOnlyList<string> Addresses)
{
    /// <summary>The participant's own text, with which the standby can start a replica before it has applied anything.</summary>
    public string Parameters { get; init; } = "";
}
