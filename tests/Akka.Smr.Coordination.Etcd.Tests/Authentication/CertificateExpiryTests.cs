using Akka.Shared.Listeners;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

public sealed class CertificateExpiryTests
{
    [Fact]
    public void Root_that_expires_before_the_certificate_counts_until_a_later_root_is_added()
    {
        using var own = new TestCertificateAuthority();
        using var expiring = new TestCertificateAuthority(days: 3);
        var certificates = new Certificates(new(own.PathOf("server.pem"), own.PathOf("server.key"), "", expiring.Authority));

        Assert.Equal(3, DaysLeft());
        File.AppendAllText(expiring.Authority, $"\n{File.ReadAllText(own.Authority)}");
        Assert.Equal(30, DaysLeft());

        int DaysLeft() => (int)Math.Round((certificates.Expiry() - DateTimeOffset.UtcNow).TotalDays);
    }
}
