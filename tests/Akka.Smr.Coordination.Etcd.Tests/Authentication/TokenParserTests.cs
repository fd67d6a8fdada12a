using System.Text;
using Akka.Configuration;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Settings;
using CsCheck;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Property test of authentication tokens.</summary>
public sealed class TokenParserTests
{
    [Fact]
    public async Task Token_is_accepted_intact_and_refused_after_any_change()
    {
        var settings = EtcdSettings.Create(ConfigurationFactory.ParseString("akka.smr.coordination.etcd.users { anna = secret }"));
        using var users = Users.Of(settings, static () => DateTimeOffset.UnixEpoch.AddYears(50))!;
        var token = await users.Authenticate("anna", "secret", CancellationToken.None);

        users.ValidateToken(token);
        ParserCheck.DetectsDamage(
            Gen.Const(Encoding.Latin1.GetBytes(token)),
            bytes => users.ValidateToken(Encoding.Latin1.GetString(bytes)),
            static e => e is RpcException);
    }
}
