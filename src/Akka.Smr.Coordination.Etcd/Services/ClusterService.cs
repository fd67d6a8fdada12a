using System.Text.RegularExpressions;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Model.Health;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Cluster service, which lists the members of the group.</summary>
internal sealed partial class ClusterService(EtcdServiceContext etcd) : Protos.Cluster.ClusterBase
{
    public override async Task<MemberListResponse> MemberList(MemberListRequest request, ServerCallContext context)
    {
        var status = await etcd.Members.Read(context.CancellationToken).ConfigureAwait(false);
        var answer = new MemberListResponse { Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false) };
        var urls = await Task.WhenAll(status.Members.Select(member => etcd.Members.ClientUrlOf(member, context.CancellationToken)))
            .ConfigureAwait(false);
        foreach (var (member, url) in status.Members.Zip(urls))
        {
            answer.Members.Add(new Member
            {
                Id = etcd.Members.IdOfMember(member.Name),
                Name = member.Name,
                PeerUrls = { member.Address },
                ClientUrls = { url is null ? [] : [UrlFor(context, url)] },
                IsLearner = member.IsLearner(),
            });
        }

        return answer;
    }

    private static string UrlFor(ServerCallContext context, string url) =>
        OldGoClient().IsMatch(context.RequestHeaders.GetValue("user-agent") ?? "") ? url.Split(Uri.SchemeDelimiter, 2)[^1] : url;

    /// <summary>
    /// Matches grpc-go before 1.38, which etcd's Go client used before 3.5. That client sends a member's whole URL as the HTTP/2
    /// authority, and Kestrel rejects an authority that has a scheme.
    /// </summary>
    [GeneratedRegex(@"\bgrpc-go/1\.([12]?\d|3[0-7])\.")]
    private static partial Regex OldGoClient();
}
