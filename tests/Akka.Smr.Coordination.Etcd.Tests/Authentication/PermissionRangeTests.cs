using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using CsCheck;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Compares the check of a range with a check of each key in it.</summary>
[Trait("Category", "Quick")]
public sealed class PermissionRangeTests
{
    private static readonly string[] Bounds = ["\0", "a", "a\0", "b", "c", "d"];

    [Fact]
    public void Range_is_readable_exactly_if_some_role_permits_each_of_its_keys()
    {
        var keys = Bounds.SelectMany(static key => new[] { key, key + "\0" }).Select(ByteString.CopyFromUtf8).ToList();
        var permissions = Gen.Select(Gen.Int[0, 2], Gen.Int[0, 5], Gen.Int[0, 6], static (kind, from, to) => new Permission
        {
            PermType = (Permission.Types.Kind)kind,
            Key = ByteString.CopyFromUtf8(Bounds[from]),
            RangeEnd = ByteString.CopyFromUtf8(to == 0 || to > from ? Bounds.ElementAtOrDefault(to) ?? "" : ""),
        });
        ParserCheck.ForAll(permissions.Array[1, 8], drawn =>
        {
            var (wanted, granted) = (drawn[0], drawn[1..]);
            var roles = granted.Chunk(2).Select(static (some, i) => new StoredRole { Name = $"{i}", Permissions = { some } }).ToList();
            var user = new StoredUser { Name = "u", Roles = { roles.Select(static role => role.Name) } };
            var table = AccessTable.Empty.With(new StorePart { Users = { user }, Roles = { roles } }) with { IsEnabled = true };
            var read = new RangeRequest { Key = wanted.Key, RangeEnd = wanted.RangeEnd, Principal = new Principal { User = "u" } };
            Assert.Equal(
                keys.Where(key => Contains(wanted, key))
                    .All(key => granted.Any(one => one.PermType != Permission.Types.Kind.Write && Contains(one, key))),
                AccessRules.Check(StoreState.Initial with { Access = table }, read) is null);
        });
    }

    private static bool Contains(Permission permission, ByteString key) => KeyBounds.Of(permission.Key, permission.RangeEnd).Contains(key);
}
