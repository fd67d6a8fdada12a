using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Kind = Akka.Smr.Coordination.Protos.Permission.Types.Kind;
using Subject = Akka.Smr.Coordination.Protos.AccessQuery.SubjectOneofCase;

namespace Akka.Smr.Coordination.Store;

/// <summary>Decides which requests a user may make. A request that is not listed here needs the role root.</summary>
internal sealed class AccessRules(StoreState state, StoredUser user)
{
    private bool IsRoot => user.Roles.Contains(AccessTable.Root);

    /// <summary>Returns true if the users and roles decide about a query: it has a principal, or reads a user for a login.</summary>
    public static bool Govern(object query) =>
        RequestIn(query) is { Principal: not null } or GetStoreStatus { Access.SubjectCase: Subject.User };

    /// <summary>Returns the reason why a request's principal may not make it; null if it may.</summary>
    public static StoreError? Check(StoreState state, object message)
    {
        if (RequestIn(message) is not { Principal: { } principal } request)
            return null;
        if (!state.Access.IsEnabled && !principal.NeedsAuthentication)
            return null;
        var found = state.Access.IsEnabled ? state.Access.Users.GetValueOrDefault(principal.User) : null;
        if (principal.HasInvalidToken || (!principal.PasswordId.IsEmpty && principal.PasswordId != found?.Password?.Salt))
            return AccessError.InvalidToken;
        if (found is null)
            return principal.User.Length == 0 || !state.Access.IsEnabled ? AccessError.Anonymous : AccessError.Denied;
        var rules = new AccessRules(state, found);
        return rules.IsRoot || rules.Allows(request) ? null : AccessError.Denied;
    }

    /// <summary>Returns false if a session has keys, and a principal that has passed <see cref="Check"/> may write none of them.</summary>
    public static bool MayRenew(StoreState state, Principal? principal, StoreSession session)
    {
        if (principal is null || !state.Access.IsEnabled || session.Keys.IsEmpty)
            return true;
        var rules = new AccessRules(state, state.Access.Users[principal.User]);
        return rules.IsRoot || session.Keys.Any(key => rules.Has(Kind.Write, key, ByteString.Empty));
    }

    private static IGuardedRequest? RequestIn(object message) => (message is ReadTxn read ? read.Txn : message) as IGuardedRequest;

    private static Kind ToWrite(bool returnsPrevious) => returnsPrevious ? Kind.Readwrite : Kind.Write;

    private static ByteString After(ByteString key) => ByteString.CopyFrom([.. key.Span, 0]);

    private bool Allows(IGuardedRequest? request) => request switch
    {
        RangeRequest range => Has(Kind.Read, range.Key, range.RangeEnd),

        // A foreign key on a lease would keep the lease's owner from revoking it.
        PutRequest put => Has(ToWrite(put.PrevKv), put.Key, ByteString.Empty) && HasKeysOf(Kind.Write, put.Lease),
        DeleteRangeRequest deletion => Has(ToWrite(deletion.PrevKv), deletion.Key, deletion.RangeEnd),
        TxnRequest transaction => transaction.Compare.All(condition => Has(Kind.Read, condition.Key, condition.RangeEnd))
            && transaction.Success.Concat(transaction.Failure).All(step =>
                Allows(step.RequestRange ?? step.RequestPut ?? step.RequestDeleteRange ?? (IGuardedRequest?)step.RequestTxn)),
        CompactionRequest => Has(Kind.Write, KeyBytes.Zero, KeyBytes.Zero),
        OpenSession or KeepAlive or GetSessions { WithKeys: false } => true,
        GetSessions { Ids: [var id] } => HasKeysOf(Kind.Read, id),
        CloseSession close => HasKeysOf(Kind.Write, close.Id),
        GetStoreStatus { Access.Demand: { Root: false } demand } =>
            (demand.Keys is not { } keys || Has(keys.PermType, keys.Key, keys.RangeEnd)) && HasKeysOf(Kind.Write, demand.Session),
        GetStoreStatus { Access: { SubjectCase: Subject.User } query } => query.User == user.Name,
        GetStoreStatus { Access: { SubjectCase: Subject.Role } query } => user.Roles.Contains(query.Role),
        _ => false,
    };

    // Usually one range contains all keys of a session, and they need not be visited.
    private bool HasKeysOf(Kind kind, long session) => state.Sessions.Find(session)?.Keys is not { IsEmpty: false } keys
        || Has(kind, keys.Min!, After(keys.Max!)) || keys.All(key => Has(kind, key, ByteString.Empty));

    /// <summary>Returns true if the permissions of all roles together cover a span without a gap.</summary>
    private bool Has(Kind kind, ByteString key, ByteString rangeEnd)
    {
        if (kind == Kind.Readwrite)
            return Has(Kind.Read, key, rangeEnd) && Has(Kind.Write, key, rangeEnd);
        var wanted = KeyBounds.Of(key, rangeEnd);
        while (Find(kind, key) is { } granted)
        {
            if (wanted.IsOne || (granted.IsOne ? After(key) : granted.End) is not { } next || wanted.IsPast(next))
                return true;
            key = next;
        }

        return false;
    }

    private KeyBounds? Find(Kind kind, ByteString key)
    {
        foreach (var name in user.Roles)
        {
            foreach (var permission in state.Access.Roles[name].Permissions)
            {
                var bounds = KeyBounds.Of(permission.Key, permission.RangeEnd);
                if ((permission.PermType == kind || permission.PermType == Kind.Readwrite) && bounds.Contains(key))
                    return bounds;
            }
        }

        return null;
    }
}
