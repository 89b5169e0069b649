//! A fake cluster node for tests. The node has one material, whose text a test can hold back.

use lectern_client::{Client, ClientOptions, v1};
use lectern_rpc::v1::material_service_server::{MaterialService, MaterialServiceServer};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::Server;
use tonic::{Request, Response, Status};

#[derive(Clone, Debug)]
pub(super) struct Node {
    text: &'static str,
    asked: watch::Sender<usize>,
    answers: watch::Sender<bool>,
}

impl Node {
    /// Starts a node whose material contains `text`. Returns the node and a client connected to it.
    pub async fn start(text: &'static str) -> (Node, Client) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a local port is free");
        let address = listener.local_addr().expect("the listener is bound").to_string();
        let node = Node { text, asked: watch::Sender::new(0), answers: watch::Sender::new(true) };
        let service = MaterialServiceServer::new(node.clone());
        tokio::spawn(Server::builder().add_service(service).serve_with_incoming(TcpListenerStream::new(listener)));
        (node, Client::connect(ClientOptions::new([address])).expect("the address is valid"))
    }

    /// Waits until a client has requested the material's text.
    pub async fn wait_for_read(&self) {
        // This can't fail, because `self` owns the sender.
        let _ = self.asked.subscribe().wait_for(|times| *times > 0).await;
    }

    /// Returns how many times the material's text was requested.
    pub fn read_count(&self) -> usize {
        *self.asked.borrow()
    }

    /// Lets pending and future reads complete, or makes them wait.
    pub fn allow_reads(&self, is_allowed: bool) {
        self.answers.send_replace(is_allowed);
    }
}

macro_rules! node {
    ($($unanswered:ident: $request:ident => $response:ident,)*) => {
        #[tonic::async_trait]
        impl MaterialService for Node {
            async fn list_materials(
                &self,
                _: Request<v1::ListMaterialsRequest>,
            ) -> Result<Response<v1::ListMaterialsResponse>, Status> {
                let kind = v1::MaterialKind::Text.into();
                let notes = v1::Material { material_id: "notes".into(), kind, ..Default::default() };
                Ok(Response::new(v1::ListMaterialsResponse { materials: vec![notes], ..Default::default() }))
            }

            async fn read_pages(
                &self,
                _: Request<v1::ReadPagesRequest>,
            ) -> Result<Response<v1::ReadPagesResponse>, Status> {
                self.asked.send_modify(|times| *times += 1);
                // This can't fail, because `self` owns the sender.
                let _ = self.answers.subscribe().wait_for(|answers| *answers).await;
                let page = v1::Page { number: 1, text: self.text.into(), scanned: false };
                Ok(Response::new(v1::ReadPagesResponse { pages: vec![page], total_pages: 1, text_version: 0 }))
            }

            $(async fn $unanswered(&self, _: Request<v1::$request>) -> Result<Response<v1::$response>, Status> {
                Err(Status::unimplemented("not on this node"))
            })*
        }
    };
}

node! {
    create_module: CreateModuleRequest => CreateModuleResponse,
    update_module: UpdateModuleRequest => UpdateModuleResponse,
    delete_module: DeleteModuleRequest => DeleteModuleResponse,
    list_modules: ListModulesRequest => ListModulesResponse,
    create_material: CreateMaterialRequest => CreateMaterialResponse,
    update_material: UpdateMaterialRequest => UpdateMaterialResponse,
    delete_material: DeleteMaterialRequest => DeleteMaterialResponse,
    get_material: GetMaterialRequest => GetMaterialResponse,
    render_page: RenderPageRequest => RenderPageResponse,
    mark_opened: MarkOpenedRequest => MarkOpenedResponse,
    list_openings: ListOpeningsRequest => ListOpeningsResponse,
}
