using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Lets clients without a token renew the leases from before <c>auth enable</c>. No client can log in earlier, and Patroni stops its
/// primary when one keep-alive is refused.
/// </summary>
internal static class LeaseGrace
{
    /// <summary>It decides the outcome of log entries, so it is not a setting.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromMinutes(5);

    /// <summary>Starts the grace period of all sessions.</summary>
    public static StoreState Start(StoreState state, long ticks) => state with
    {
        Sessions = state.Sessions.All
            .Aggregate(state.Sessions, (all, session) => all.Set(session with { GraceEndsAt = ticks + Duration.Ticks })),
    };

    /// <summary>
    /// Returns true if a keep-alive needs no user. A keep-alive that also names a later lease needs a user. Its client is then told to
    /// log in, instead of being told that the later lease has expired.
    /// </summary>
    public static bool Covers(StoreState state, KeepAlive request, long ticks)
    {
        if (!state.Access.IsEnabled || !LacksToken(request.Principal))
            return false;
        var sessions = request.Ids.Select(state.Sessions.Find).OfType<StoreSession>().ToList();
        return sessions.Count > 0 && sessions.TrueForAll(session => Covers(request.Principal, session, ticks));
    }

    /// <summary>Returns true if a principal may renew a session whatever its permissions are.</summary>
    public static bool Covers(Principal? principal, StoreSession session, long ticks) =>
        ticks < session.GraceEndsAt && LacksToken(principal);

    // A node with users in its settings has not admitted such clients before either.
    private static bool LacksToken(Principal? principal) =>
        principal is { PasswordId.IsEmpty: true, HasInvalidToken: false, NeedsAuthentication: false };
}
