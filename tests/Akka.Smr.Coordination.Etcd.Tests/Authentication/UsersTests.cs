using System.Text;
using Akka.Configuration;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Settings;
using Akka.Smr.Coordination.Protos;
using CsCheck;
using Google.Protobuf;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

public class UsersTests
{
    private readonly AccessStatus _stored = new();
    private DateTimeOffset _now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Token_is_valid_on_every_node_with_the_same_user_until_it_expires()
    {
        using var here = Make("shop = secret, audit = other");
        using var there = Make("shop = secret");
        var token = await here.Authenticate("shop", "secret", "", CancellationToken.None);

        Identify(there, token);
        _now += TimeSpan.FromMinutes(6);
        Assert.Equal(StatusCode.Unauthenticated, Refusal(there, token).StatusCode);
    }

    [Fact]
    public async Task Token_is_renewed_by_each_use_and_expires_when_idle()
    {
        using var users = Make("shop = secret");
        var token = await users.Authenticate("shop", "secret", "", CancellationToken.None);
        for (var use = 0; use < 5; use++)
        {
            _now += TimeSpan.FromMinutes(4);
            Identify(users, token);
        }

        _now += TimeSpan.FromMinutes(6);
        Assert.Equal(StatusCode.Unauthenticated, Refusal(users, token).StatusCode);
    }

    [Fact]
    public async Task Password_change_invalidates_tokens()
    {
        using var before = Make("shop = secret");
        using var after = Make("shop = changed");
        var token = await before.Authenticate("shop", "secret", "", CancellationToken.None);
        Assert.Equal("etcdserver: invalid auth token", Refusal(after, token).Detail);
    }

    [Theory]
    [InlineData("shop", "wrong", "etcdserver: authentication failed, invalid user ID or password")]
    [InlineData("nobody", "secret", "etcdserver: authentication failed, invalid user ID or password")]
    [InlineData("", "secret", "etcdserver: user name is empty")]
    public async Task Wrong_credentials_get_no_token(string name, string password, string expectedError)
    {
        using var users = Make("shop = secret");
        var refused = await Assert.ThrowsAsync<RpcException>(() => users.Authenticate(name, password, "", CancellationToken.None));
        Assert.Equal(new Status(StatusCode.InvalidArgument, expectedError), refused.Status);
    }

    [Fact]
    public async Task Missing_malformed_or_forged_token_is_rejected()
    {
        using var users = Make("shop = secret, audit = other");
        var token = await users.Authenticate("shop", "secret", "", CancellationToken.None);
        var parts = token.Split('.');
        var audit = (await users.Authenticate("audit", "other", "", CancellationToken.None)).Split('.');

        Assert.Equal("etcdserver: user name is empty", Refusal(users, null).Detail);
        string[] made = ["x", "..", token + "x", $"{parts[0]}.{parts[1]}", $"{parts[0]}.9999999999.{parts[2]}",
            $"{audit[0]}.{parts[1]}.{parts[2]}", $"{parts[0]}.{long.MaxValue}.{parts[2]}", "*.1.x"];
        Assert.All(made, text => Assert.Equal("etcdserver: invalid auth token", Refusal(users, text).Detail));
    }

    [Theory]
    [InlineData("shop")]
    [InlineData("stored")]
    public async Task Token_is_refused_after_any_change_and_once_expired_serves_only_for_keep_alives(string name)
    {
        using var users = Make("shop = secret");
        await Store(users, "secret");
        var token = await users.Authenticate(name, "secret", "", CancellationToken.None);

        Identify(users, token);
        ParserCheck.DetectsDamage(
            Gen.Const(Encoding.Latin1.GetBytes(token)),
            bytes => Identify(users, Encoding.Latin1.GetString(bytes)),
            static e => e is RpcException);
        _now += TimeSpan.FromMinutes(6);
        await users.Identify(new Credentials(token, MayBeExpired: true), needsUser: false, CancellationToken.None);
        Assert.Equal(StatusCode.Unauthenticated, Refusal(users, token).StatusCode);
    }

    [Fact]
    public async Task Stored_password_is_salted_and_is_not_enough_to_sign_a_token()
    {
        using var users = Make("shop = secret");
        var (first, stored) = (await Store(users, "open sesame"), await Store(users, "open sesame"));
        Assert.NotEqual(first.Hash, stored.Hash);
        Assert.DoesNotContain("open sesame", Encoding.Latin1.GetString(stored.ToByteArray()), StringComparison.Ordinal);
        var token = new Token("stored", long.MaxValue);
        Refusal(users, (token with { Proof = token.Signature(stored.Hash.Span) }).Text);
    }

    // The stored user is at hand, so the call does not wait.
    private static void Identify(Users users, string? token) =>
        users.Identify(new Credentials(token), needsUser: false, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    private static Status Refusal(Users users, string? token) => Assert.Throws<RpcException>(() => Identify(users, token)).Status;

    private async Task<StoredPassword> Store(Users users, string password)
    {
        _stored.Enabled = true;
        _stored.User = new StoredUser { Password = await users.Passwords.Hash(password, CancellationToken.None) };
        return _stored.User.Password;
    }

    private Users Make(string users) => new(
        EtcdSettings.Create(ConfigurationFactory.ParseString($"akka.smr.coordination.etcd.users {{ {users} }}")),
        (_, _) => Task.FromResult(_stored), () => _now);
}
