//! Reads the RPC methods and Raft commands, with their protobuf options, from the compiled `.proto` files.

use protox::prost_reflect::{
    DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor, ReflectMessage as _,
};

use crate::methods::{Command, Contract, Method, Rules};

pub fn read(pool: &DescriptorPool) -> Contract {
    let mut methods = Vec::new();
    for service in pool.services().filter(|service| service.package_name() == "lectern.v1") {
        let is_unary = |method: &MethodDescriptor| !method.is_client_streaming() && !method.is_server_streaming();
        methods.extend(service.methods().filter(is_unary).map(|method| read_method(&method)));
    }
    let command = pool.get_message_by_name("lectern.internal.v1.Command").expect("command.proto defines Command");
    let body = command.oneofs().find(|oneof| oneof.name() == "body").expect("Command has a body");
    let commands = body.fields().map(|field| read_command(&field)).collect();
    Contract { methods, commands }
}

fn read_method(method: &MethodDescriptor) -> Method {
    let option = extension(method.parent_pool(), &method.options(), "lectern.v1.method");
    Method {
        service: method.parent_service().name().into(),
        name: method.name().into(),
        request: method.input().full_name().into(),
        response: method.output().full_name().into(),
        kind: kind(&option),
        rules: rules(&option),
        custom: flag(&option, "custom"),
        additive: flag(&option, "additive"),
        events: events(&option),
        has_course: has_text(&method.input(), "course"),
        has_assignment: has_text(&method.input(), "assignment"),
    }
}

fn read_command(field: &FieldDescriptor) -> Command {
    let message = field.kind().as_message().expect("a command is a message").clone();
    Command {
        number: field.number(),
        name: field.name().into(),
        message: message.full_name().into(),
        has_course: has_text(&message, "course"),
        rules: rules(&extension(field.parent_pool(), &field.options(), "lectern.internal.v1.command")),
    }
}

/// Returns the value of an option whose type is a message. Returns an empty message if the option is missing.
fn extension(pool: &DescriptorPool, options: &DynamicMessage, name: &str) -> DynamicMessage {
    let extension = pool.get_extension_by_name(name).expect("the contract defines the option");
    options.get_extension(&extension).as_message().expect("the option is a message").clone()
}

/// Returns the name of a method's kind, or `None` if it is unspecified.
fn kind(option: &DynamicMessage) -> Option<String> {
    let field = option.descriptor().get_field_by_name("kind")?;
    let number = option.get_field(&field).as_enum_number().filter(|number| *number != 0)?;
    Some(field.kind().as_enum()?.get_value(number)?.name().into())
}

fn rules(option: &DynamicMessage) -> Rules {
    let number =
        |name| option.get_field_by_name(name).and_then(|it| it.as_enum_number()).expect("the option has this enum");
    Rules { gate: flag(option, "gate"), runner: flag(option, "runner"), role: number("role"), reach: number("reach") }
}

fn flag(option: &DynamicMessage, name: &str) -> bool {
    option.get_field_by_name(name).and_then(|flag| flag.as_bool()).expect("the option has this flag")
}

fn events(option: &DynamicMessage) -> Vec<String> {
    let events = option.get_field_by_name("events").expect("the option has this list");
    events.as_list().into_iter().flatten().filter_map(|name| name.as_str()).map(str::to_owned).collect()
}

fn has_text(message: &MessageDescriptor, field_name: &str) -> bool {
    message.get_field_by_name(field_name).is_some_and(|field| field.kind() == Kind::String)
}
