namespace Akka.Smr.Coordination.Model;

/// <summary>The store's refusals that concern users, roles and permissions. Their codes are stable.</summary>
internal static class AccessError
{
    public static readonly StoreError Anonymous = new("anonymous", "The request names no user.");
    public static readonly StoreError InvalidToken = new("invalid-token", "The token is not valid.");
    public static readonly StoreError Denied = new("denied", "The user lacks a permission.");
    public static readonly StoreError Outdated = new("outdated-access", "The replica's users and roles may be outdated. Retry.");
    public static readonly StoreError UserExists = new("user-exists", "The user already exists.");
    public static readonly StoreError UserNotFound = new("user-not-found", "The user does not exist.");
    public static readonly StoreError RoleEmpty = new("role-empty", "The request names no role.");
    public static readonly StoreError RoleExists = new("role-exists", "The role already exists.");
    public static readonly StoreError RoleNotFound = new("role-not-found", "The role does not exist.");
    public static readonly StoreError RoleNotGranted = new("role-not-granted", "The user does not have the role.");
    public static readonly StoreError PermissionNotGiven = new("permission-not-given", "The request names no permission.");
    public static readonly StoreError PermissionNotGranted = new("permission-not-granted", "The role does not have the permission.");
    public static readonly StoreError RootMissing = new("root-missing", "The user root does not exist.");
    public static readonly StoreError RootLacksRole = new("root-lacks-role", "The user root does not have the role root.");
    public static readonly StoreError InvalidChange = new("invalid-access-change", "The change would lock root out, or grants no key.");
}
