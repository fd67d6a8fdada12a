using Akka.Configuration;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Settings;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

public class UsersTests
{
    private DateTimeOffset _now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Token_is_valid_on_every_node_with_the_same_user_until_it_expires()
    {
        using var here = Make("shop = secret, audit = other");
        using var there = Make("shop = secret");
        var token = await here.Authenticate("shop", "secret", CancellationToken.None);

        there.ValidateToken(token);
        _now += TimeSpan.FromMinutes(6);
        Assert.Equal(StatusCode.Unauthenticated, Refusal(() => there.ValidateToken(token)).StatusCode);
    }

    [Fact]
    public async Task Token_is_renewed_by_each_use_and_expires_when_idle()
    {
        using var users = Make("shop = secret");
        var token = await users.Authenticate("shop", "secret", CancellationToken.None);
        for (var use = 0; use < 5; use++)
        {
            _now += TimeSpan.FromMinutes(4);
            users.ValidateToken(token);
        }

        _now += TimeSpan.FromMinutes(6);
        Assert.Equal(StatusCode.Unauthenticated, Refusal(() => users.ValidateToken(token)).StatusCode);
    }

    [Fact]
    public async Task Password_change_invalidates_tokens()
    {
        using var before = Make("shop = secret");
        using var after = Make("shop = changed");
        var token = await before.Authenticate("shop", "secret", CancellationToken.None);
        Assert.Equal("etcdserver: invalid auth token", Refusal(() => after.ValidateToken(token)).Detail);
    }

    [Theory]
    [InlineData("shop", "wrong", "etcdserver: authentication failed, invalid user ID or password")]
    [InlineData("nobody", "secret", "etcdserver: authentication failed, invalid user ID or password")]
    [InlineData("", "secret", "etcdserver: user name is empty")]
    public async Task Wrong_credentials_get_no_token(string name, string password, string expectedError)
    {
        using var users = Make("shop = secret");
        var refused = await Assert.ThrowsAsync<RpcException>(() => users.Authenticate(name, password, CancellationToken.None));
        Assert.Equal(new Status(StatusCode.InvalidArgument, expectedError), refused.Status);
    }

    [Fact]
    public async Task Missing_malformed_or_forged_token_is_rejected()
    {
        using var users = Make("shop = secret, audit = other");
        var token = await users.Authenticate("shop", "secret", CancellationToken.None);
        var parts = token.Split('.');
        var audit = (await users.Authenticate("audit", "other", CancellationToken.None)).Split('.');

        Assert.Equal("etcdserver: user name is empty", Refusal(() => users.ValidateToken(null)).Detail);
        string[] made = ["x", "..", token + "x", $"{parts[0]}.{parts[1]}", $"{parts[0]}.9999999999.{parts[2]}",
            $"{audit[0]}.{parts[1]}.{parts[2]}", $"{parts[0]}.{long.MaxValue}.{parts[2]}", "*.1.x"];
        Assert.All(made, text => Assert.Equal("etcdserver: invalid auth token", Refusal(() => users.ValidateToken(text)).Detail));
    }

    private static Status Refusal(Action admission) => Assert.Throws<RpcException>(admission).Status;

    private Users Make(string users) =>
        Users.Of(EtcdSettings.Create(ConfigurationFactory.ParseString($"akka.smr.coordination.etcd.users {{ {users} }}")), () => _now)!;
}
