using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Kind = Akka.Smr.Coordination.Protos.ChangeAccess.Types.Kind;

namespace Akka.Smr.Coordination.Store;

/// <summary>Replaces the users and roles with etcd's, so that revocations carry over too. It never disables authentication.</summary>
internal static class AccessImport
{
    private const int MaxListedUsers = 100;

    /// <summary>Returns the next table or an error.</summary>
    /// <param name="table">The store's users and roles.</param>
    /// <param name="imported">Those of etcd.</param>
    /// <param name="replacesPasswords">False below <see cref="Feature.ImportedPasswords"/>.</param>
    public static object Replace(AccessTable table, ImportedAccess imported, bool replacesPasswords)
    {
        var next = AccessTable.Empty with { Revision = table.Revision + 1 };
        foreach (var change in ChangesOf(table, imported, replacesPasswords))
        {
            var result = AccessCommands.Apply(next, change);

            // etcd 3.4 stores permissions on empty ranges, and can delete a role while the tool lists the users. Neither grants anything.
            if (result is StoreError error && error != AccessError.InvalidChange && error != AccessError.RoleNotFound
                && error != AccessError.UserExists)
                return new StoreError(StoreError.Invalid, $"The user or role \"{change.User}{change.Role}\" cannot be copied: {error}");
            next = result as AccessTable ?? next;
        }

        return next;
    }

    public static IEnumerable<string> UsersWithoutPassword(AccessTable table) =>
        table.Users.Values.Where(static user => user.Password is { Hash.IsEmpty: true }).Select(static user => user.Name)
            .Take(MaxListedUsers);

    private static IEnumerable<ChangeAccess> ChangesOf(AccessTable table, ImportedAccess imported, bool replacesPasswords)
    {
        foreach (var role in imported.Roles)
        {
            yield return new() { Kind = Kind.AddRole, Role = role.Name };
            foreach (var permission in role.Permissions)
                yield return new() { Kind = Kind.GrantPermission, Role = role.Name, Permission = permission };
        }

        // While authentication is enabled, the store needs its root, even if etcd has none.
        StoredUser[] root = table.IsEnabled ? [new() { Name = AccessTable.Root, Roles = { AccessTable.Root } }] : [];
        foreach (var user in imported.Users.Concat(root))
        {
            var own = table.Users.GetValueOrDefault(user.Name)?.Password;
            var password = (user.Password, own) switch
            {
                ({ Hash.IsEmpty: false } verified, _) when replacesPasswords => new StoredPassword(verified) { IsImported = true },

                // The password of an earlier run may have been changed in etcd since, so only one that was set in the store stays.
                (_, { Hash.IsEmpty: false, IsImported: false }) => own,
                _ => user.Password ?? own,
            };
            yield return new() { Kind = Kind.AddUser, User = user.Name, Password = password };
            foreach (var role in user.Roles)
                yield return new() { Kind = Kind.GrantRole, User = user.Name, Role = role };
        }

        if (table.IsEnabled || imported.Enabled)
            yield return new() { Kind = Kind.Enable };
    }
}
