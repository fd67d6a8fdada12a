using System.Text;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Kind = Akka.Smr.Coordination.Protos.ChangeAccess.Types.Kind;
using Subject = Akka.Smr.Coordination.Protos.AccessQuery.SubjectOneofCase;

namespace Akka.Smr.Coordination.Store;

/// <summary>Changes and reads users and roles, by etcd's rules. The private methods return the next table or an error.</summary>
/// <remarks>The limits decide the outcome of log entries, so they are not settings.</remarks>
internal static class AccessCommands
{
    public const int MaxNameBytes = 256;
    public const int MaxRecords = 100_000;

    // A user, a role and a page of names each fit a reply in Akka's default frame.
    private const int MaxRecordBytes = 96 << 10;
    private const int NamesPerPage = 256;

    public static (StoreState Next, object Reply) Change(StoreState state, ChangeAccess request, in CommandContext now)
    {
        var result = Apply(state.Access, request);
        return result is AccessTable next
            ? (state with { Access = next with { Revision = next.Revision + 1 } }, new StoreStatus { Header = now.Header(state.Revision) })
            : (state, result);
    }

    public static AccessStatus Read(AccessTable table, AccessQuery query) => new()
    {
        Enabled = table.IsEnabled,
        Revision = table.Revision,
        User = table.Users.GetValueOrDefault(query.User),
        Role = table.Roles.GetValueOrDefault(query.Role),
        Names =
        {
            query.SubjectCase switch
            {
                Subject.UsersAfter => PageOf(table.Users.Keys, query.UsersAfter),
                Subject.RolesAfter => PageOf(table.Roles.Keys, query.RolesAfter),
                _ => [],
            },
        },
    };

    private static IEnumerable<string> PageOf(IEnumerable<string> names, string after) =>
        names.SkipWhile(name => string.CompareOrdinal(name, after) <= 0).Take(NamesPerPage);

    /// <summary>Returns the next table or an error.</summary>
    public static object Apply(AccessTable table, ChangeAccess request) => request switch
    {
        { Kind: Kind.DeleteUser, User: AccessTable.Root } or { Kind: Kind.DeleteRole, Role: AccessTable.Root }
            or { Kind: Kind.RevokeRole, User: AccessTable.Root, Role: AccessTable.Root } when table.IsEnabled => AccessError.InvalidChange,
        { Kind: Kind.Enable } when !table.Users.ContainsKey(AccessTable.Root) => AccessError.RootMissing,
        { Kind: Kind.Enable } when !table.Users[AccessTable.Root].Roles.Contains(AccessTable.Root) => AccessError.RootLacksRole,
        { Kind: Kind.Enable or Kind.Disable } => table with { IsEnabled = request.Kind == Kind.Enable },
        { Kind: Kind.AddUser, User: "" } => AccessError.Anonymous,
        { Kind: Kind.AddUser } when table.Users.ContainsKey(request.User) => AccessError.UserExists,
        { Kind: Kind.AddUser } =>
            CheckRoom(table, request.User) ?? Set(table, new StoredUser { Name = request.User, Password = request.Password }),
        { Kind: Kind.AddRole, Role: "" } => AccessError.RoleEmpty,
        { Kind: Kind.AddRole } when table.Roles.ContainsKey(request.Role) => AccessError.RoleExists,
        { Kind: Kind.AddRole } => CheckRoom(table, request.Role) ?? Set(table, new StoredRole { Name = request.Role }),
        { Kind: Kind.DeleteUser or Kind.SetPassword or Kind.GrantRole or Kind.RevokeRole } =>
            table.Users.TryGetValue(request.User, out var user) ? ChangeUser(table, user, request) : AccessError.UserNotFound,
        { Kind: Kind.DeleteRole or Kind.GrantPermission or Kind.RevokePermission } =>
            table.Roles.TryGetValue(request.Role, out var role) ? ChangeRole(table, role, request) : AccessError.RoleNotFound,
        _ => new StoreError(StoreError.Invalid, $"The change {(int)request.Kind} of users or roles is unknown."),
    };

    private static object ChangeUser(AccessTable table, StoredUser user, ChangeAccess request) => request.Kind switch
    {
        Kind.DeleteUser => table.Without(user),
        Kind.SetPassword when user.Password is null => new StoreError(
            StoreError.Invalid, $"The user \"{user.Name}\" was added without a password. Delete it, and add it with one."),
        Kind.SetPassword => Set(table, new StoredUser(user) { Password = request.Password }),
        Kind.RevokeRole => user.Roles.Contains(request.Role) ? table.Revoke(user, request.Role) : AccessError.RoleNotGranted,
        _ when request.Role != AccessTable.Root && !table.Roles.ContainsKey(request.Role) => AccessError.RoleNotFound,
        _ => Set(table, new StoredUser
        {
            Name = user.Name,
            Password = user.Password,
            Roles = { user.Roles.Union([request.Role]).Order(StringComparer.Ordinal) },
        }),
    };

    private static object ChangeRole(AccessTable table, StoredRole role, ChangeAccess request)
    {
        if (request.Kind == Kind.DeleteRole)
            return table.Without(role);
        if (request.Permission is not { } given)
            return AccessError.PermissionNotGiven;
        var others = role.Permissions.Where(other => other.Key != given.Key || other.RangeEnd != given.RangeEnd).ToList();
        if (request.Kind == Kind.RevokePermission)
        {
            return others.Count == role.Permissions.Count
                ? AccessError.PermissionNotGranted
                : table.With(new StoredRole { Name = role.Name, Permissions = { others } });
        }

        if (!Enum.IsDefined(given.PermType) || KeyBounds.Of(given.Key, given.RangeEnd) is { IsEmpty: true } or { IsOne: true, From: [] })
            return AccessError.InvalidChange;
        others.Insert(others.Count(other => KeyBounds.Compare(other.Key, given.Key) <= 0), given);
        return Set(table, new StoredRole { Name = role.Name, Permissions = { others } });
    }

    private static object Set(AccessTable table, StoredUser user) => CheckSize(user) ?? (object)table.With(user);

    private static object Set(AccessTable table, StoredRole role) => CheckSize(role) ?? (object)table.With(role);

    private static StoreError? CheckSize(IMessage record) => record.CalculateSize() is > MaxRecordBytes and var bytes
        ? RequestBudget.Refuse($"the user or role would have {bytes} bytes, and the limit is {MaxRecordBytes}. Grant fewer, wider ranges.")
        : null;

    private static StoreError? CheckRoom(AccessTable table, string name) =>
        Encoding.UTF8.GetByteCount(name) is > MaxNameBytes and var bytes
            ? new StoreError(StoreError.Invalid, $"The name has {bytes} bytes, and the limit is {MaxNameBytes}. Use a shorter one.")
            : table.Users.Count + table.Roles.Count >= MaxRecords
                ? RequestBudget.Refuse($"the store has {MaxRecords} users and roles, which is the limit. Delete unused ones.")
                : null;
}
